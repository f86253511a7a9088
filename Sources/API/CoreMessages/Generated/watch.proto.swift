// swift-format-ignore-file
// Generated from Definitions/etcd/watch.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// A client message on a watch stream. One stream carries many watches.
public struct WatchRequest: ProtobufMessage {
    public enum Request: Sendable, Equatable {
        case create(WatchCreateRequest)
        case cancel(WatchCancelRequest)
        case progress(WatchProgressRequest)
    }

    /// The kinds of client messages.
    public var request: Request?

    public init() {}

    public init(
        request: Request? = nil
    ) {
        self.request = request
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.request, as: Request.create) { if case .create(let held) = $0 { held } else { nil } }
            case 2: try reader.read(into: &self.request, as: Request.cancel) { if case .cancel(let held) = $0 { held } else { nil } }
            case 3: try reader.read(into: &self.request, as: Request.progress) { if case .progress(let held) = $0 { held } else { nil } }
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        switch self.request {
        case .create(let value): bytes.appendElement(1, value)
        case .cancel(let value): bytes.appendElement(2, value)
        case .progress(let value): bytes.appendElement(3, value)
        case nil: break
        }
    }
}

/// Starts a watch on one key or a range of keys.
public struct WatchCreateRequest: ProtobufMessage {
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []
    /// The first revision whose events to send; 0 for the next one.
    public var startRevision: Int64 = 0
    /// Whether to send periodic progress notifications while there are no events.
    public var progressNotify: Bool = false
    public var filters: [WatchCreateRequest.FilterType] = []
    /// Whether to include the key's previous state in each event.
    public var prevKV: Bool = false
    /// The watch ID to use; 0 to let the server choose one.
    public var watchID: Int64 = 0
    /// Whether responses larger than the request limit may be split between events.
    public var fragment: Bool = false

    public init() {}

    public init(
        key: [UInt8] = [],
        rangeEnd: [UInt8] = [],
        startRevision: Int64 = 0,
        progressNotify: Bool = false,
        filters: [WatchCreateRequest.FilterType] = [],
        prevKV: Bool = false,
        watchID: Int64 = 0,
        fragment: Bool = false
    ) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.startRevision = startRevision
        self.progressNotify = progressNotify
        self.filters = filters
        self.prevKV = prevKV
        self.watchID = watchID
        self.fragment = fragment
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            case 2: try reader.read(into: &self.rangeEnd)
            case 3: try reader.read(into: &self.startRevision)
            case 4: try reader.read(into: &self.progressNotify)
            case 5: try reader.append(to: &self.filters)
            case 6: try reader.read(into: &self.prevKV)
            case 7: try reader.read(into: &self.watchID)
            case 8: try reader.read(into: &self.fragment)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
        bytes.appendField(2, self.rangeEnd)
        bytes.appendField(3, self.startRevision)
        bytes.appendField(4, self.progressNotify)
        bytes.appendElements(5, self.filters)
        bytes.appendField(6, self.prevKV)
        bytes.appendField(7, self.watchID)
        bytes.appendField(8, self.fragment)
    }
}

extension WatchCreateRequest {
    /// A kind of event that the server leaves out.
    public struct FilterType: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let noPut = Self(rawValue: 0)
        public static let noDelete = Self(rawValue: 1)

        public static var definedNumbers: ClosedRange<Int32> { 0...1 }
    }
}

/// Cancels a watch. An unknown ID is ignored.
public struct WatchCancelRequest: ProtobufMessage {
    public var watchID: Int64 = 0

    public init() {}

    public init(
        watchID: Int64 = 0
    ) {
        self.watchID = watchID
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.watchID)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.watchID)
    }
}

/// Requests a progress notification for all watches of the stream.
public struct WatchProgressRequest: EmptyMessage {
    public init() {}
}

/// The events of a watch, or a change of its state.
public struct WatchResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The ID of the watch; −1 in a response to a progress request, which concerns all watches.
    public var watchID: Int64 = 0
    /// Whether this is the response to a create request.
    public var created: Bool = false
    /// Whether the watch has ended. No further response follows for it.
    public var canceled: Bool = false
    /// Set if the watch needs revisions that are compacted: the lowest revision from which it can be started again.
    public var compactRevision: Int64 = 0
    /// Why the watch ended, for people and for clients that look for known texts.
    public var cancelReason: String = ""
    /// Whether the events continue in the next response, because together they were too large.
    public var fragment: Bool = false
    public var events: [Event] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        watchID: Int64 = 0,
        created: Bool = false,
        canceled: Bool = false,
        compactRevision: Int64 = 0,
        cancelReason: String = "",
        fragment: Bool = false,
        events: [Event] = []
    ) {
        self.header = header
        self.watchID = watchID
        self.created = created
        self.canceled = canceled
        self.compactRevision = compactRevision
        self.cancelReason = cancelReason
        self.fragment = fragment
        self.events = events
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.watchID)
            case 3: try reader.read(into: &self.created)
            case 4: try reader.read(into: &self.canceled)
            case 5: try reader.read(into: &self.compactRevision)
            case 6: try reader.read(into: &self.cancelReason)
            case 7: try reader.read(into: &self.fragment)
            case 11: try reader.append(to: &self.events)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.watchID)
        bytes.appendField(3, self.created)
        bytes.appendField(4, self.canceled)
        bytes.appendField(5, self.compactRevision)
        bytes.appendField(6, self.cancelReason)
        bytes.appendField(7, self.fragment)
        bytes.appendElements(11, self.events)
    }
}
