public import Protobuf

// The gRPC health service, used by health probes.

/// Requests the health of a service, once or, with `Watch`, continuously.
public struct HealthCheckRequest: ProtobufMessage {
    /// The service's full name; empty for the server as a whole.
    public var service = ""

    public init() {}

    public init(service: String = "") {
        self.service = service
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &service)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, service)
    }
}

/// The health of the service.
public struct HealthCheckResponse: ProtobufMessage {
    public var status = ServingStatus.unknown

    public init() {}

    public init(status: ServingStatus = .unknown) {
        self.status = status
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &status)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, status)
    }
}

extension HealthCheckResponse {
    /// The health of a service.
    public struct ServingStatus: ProtobufEnum {
        public var rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let unknown = ServingStatus(rawValue: 0)
        public static let serving = ServingStatus(rawValue: 1)
        public static let notServing = ServingStatus(rawValue: 2)
        /// Only in responses of `Watch`.
        public static let serviceUnknown = ServingStatus(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}
