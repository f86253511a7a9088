// swift-format-ignore-file
// Generated from Definitions/grpc/health.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Requests the health of a service, once or, with `Watch`, continuously.
public struct HealthCheckRequest: ProtobufMessage {
    /// The service's full name; empty for the server as a whole.
    public var service: String = ""

    public init() {}

    public init(
        service: String = ""
    ) {
        self.service = service
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.service)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.service)
    }
}

/// The health of the service.
public struct HealthCheckResponse: ProtobufMessage {
    public var status: HealthCheckResponse.ServingStatus = .unknown

    public init() {}

    public init(
        status: HealthCheckResponse.ServingStatus = .unknown
    ) {
        self.status = status
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.status)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.status)
    }
}

extension HealthCheckResponse {
    /// The health of a service.
    public struct ServingStatus: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let unknown = Self(rawValue: 0)
        public static let serving = Self(rawValue: 1)
        public static let notServing = Self(rawValue: 2)
        /// Only in responses of `Watch`.
        public static let serviceUnknown = Self(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}
