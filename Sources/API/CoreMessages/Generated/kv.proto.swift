// swift-format-ignore-file
// Generated from Definitions/etcd/kv.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Reads one key or a range of keys at one revision.
public struct RangeRequest: ProtobufMessage {
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []
    /// The maximum number of keys to return; 0 or less for no limit. Applied after filters and sorting.
    public var limit: Int64 = 0
    /// The revision to read at; 0 or less for the latest.
    public var revision: Int64 = 0
    public var sortOrder: RangeRequest.SortOrder = .none
    public var sortTarget: RangeRequest.SortTarget = .key
    /// Whether to read this member's state, which may be stale, instead of a linearizable read.
    public var serializable: Bool = false
    /// Whether to leave out the values.
    public var keysOnly: Bool = false
    /// Whether to return only the count.
    public var countOnly: Bool = false
    /// Leaves out keys with a lower mod revision; 0 for no limit. The other three limits work likewise. All are inclusive.
    public var minModRevision: Int64 = 0
    public var maxModRevision: Int64 = 0
    public var minCreateRevision: Int64 = 0
    public var maxCreateRevision: Int64 = 0

    public init() {}

    public init(
        key: [UInt8] = [],
        rangeEnd: [UInt8] = [],
        limit: Int64 = 0,
        revision: Int64 = 0,
        sortOrder: RangeRequest.SortOrder = .none,
        sortTarget: RangeRequest.SortTarget = .key,
        serializable: Bool = false,
        keysOnly: Bool = false,
        countOnly: Bool = false,
        minModRevision: Int64 = 0,
        maxModRevision: Int64 = 0,
        minCreateRevision: Int64 = 0,
        maxCreateRevision: Int64 = 0
    ) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.limit = limit
        self.revision = revision
        self.sortOrder = sortOrder
        self.sortTarget = sortTarget
        self.serializable = serializable
        self.keysOnly = keysOnly
        self.countOnly = countOnly
        self.minModRevision = minModRevision
        self.maxModRevision = maxModRevision
        self.minCreateRevision = minCreateRevision
        self.maxCreateRevision = maxCreateRevision
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            case 2: try reader.read(into: &self.rangeEnd)
            case 3: try reader.read(into: &self.limit)
            case 4: try reader.read(into: &self.revision)
            case 5: try reader.read(into: &self.sortOrder)
            case 6: try reader.read(into: &self.sortTarget)
            case 7: try reader.read(into: &self.serializable)
            case 8: try reader.read(into: &self.keysOnly)
            case 9: try reader.read(into: &self.countOnly)
            case 10: try reader.read(into: &self.minModRevision)
            case 11: try reader.read(into: &self.maxModRevision)
            case 12: try reader.read(into: &self.minCreateRevision)
            case 13: try reader.read(into: &self.maxCreateRevision)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
        bytes.appendField(2, self.rangeEnd)
        bytes.appendField(3, self.limit)
        bytes.appendField(4, self.revision)
        bytes.appendField(5, self.sortOrder)
        bytes.appendField(6, self.sortTarget)
        bytes.appendField(7, self.serializable)
        bytes.appendField(8, self.keysOnly)
        bytes.appendField(9, self.countOnly)
        bytes.appendField(10, self.minModRevision)
        bytes.appendField(11, self.maxModRevision)
        bytes.appendField(12, self.minCreateRevision)
        bytes.appendField(13, self.maxCreateRevision)
    }
}

extension RangeRequest {
    /// The sort order of the result.
    public struct SortOrder: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// In key order, or ascending if a sort target is set.
        public static let none = Self(rawValue: 0)
        public static let ascend = Self(rawValue: 1)
        public static let descend = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

extension RangeRequest {
    /// The attribute to sort by.
    public struct SortTarget: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let key = Self(rawValue: 0)
        public static let version = Self(rawValue: 1)
        /// The create revision.
        public static let create = Self(rawValue: 2)
        /// The mod revision.
        public static let mod = Self(rawValue: 3)
        public static let value = Self(rawValue: 4)

        public static var definedNumbers: ClosedRange<Int32> { 0...4 }
    }
}

/// The matching keys, up to the limit.
public struct RangeResponse: ProtobufMessage {
    public var header: ResponseHeader?
    public var kvs: [KeyValue] = []
    /// Whether there are more keys than the limit allowed.
    public var more: Bool = false
    /// The number of keys in the range at that revision, regardless of the limit and the revision filters.
    public var count: Int64 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        kvs: [KeyValue] = [],
        more: Bool = false,
        count: Int64 = 0
    ) {
        self.header = header
        self.kvs = kvs
        self.more = more
        self.count = count
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.append(to: &self.kvs)
            case 3: try reader.read(into: &self.more)
            case 4: try reader.read(into: &self.count)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendElements(2, self.kvs)
        bytes.appendField(3, self.more)
        bytes.appendField(4, self.count)
    }
}

/// Stores a value under a key, at a new revision.
public struct PutRequest: ProtobufMessage {
    public var key: [UInt8] = []
    public var value: [UInt8] = []
    /// The lease to attach the key to; 0 for none, which also detaches the key from its previous lease.
    public var lease: Int64 = 0
    /// Whether to return the key's previous state.
    public var prevKV: Bool = false
    /// Whether to keep the key's current value. The key must exist.
    public var ignoreValue: Bool = false
    /// Whether to keep the key's current lease. The key must exist.
    public var ignoreLease: Bool = false

    public init() {}

    public init(
        key: [UInt8] = [],
        value: [UInt8] = [],
        lease: Int64 = 0,
        prevKV: Bool = false,
        ignoreValue: Bool = false,
        ignoreLease: Bool = false
    ) {
        self.key = key
        self.value = value
        self.lease = lease
        self.prevKV = prevKV
        self.ignoreValue = ignoreValue
        self.ignoreLease = ignoreLease
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            case 2: try reader.read(into: &self.value)
            case 3: try reader.read(into: &self.lease)
            case 4: try reader.read(into: &self.prevKV)
            case 5: try reader.read(into: &self.ignoreValue)
            case 6: try reader.read(into: &self.ignoreLease)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
        bytes.appendField(2, self.value)
        bytes.appendField(3, self.lease)
        bytes.appendField(4, self.prevKV)
        bytes.appendField(5, self.ignoreValue)
        bytes.appendField(6, self.ignoreLease)
    }
}

/// The put was executed at the revision in the header.
public struct PutResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The key before the put, if it existed and was requested.
    public var prevKV: KeyValue?

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        prevKV: KeyValue? = nil
    ) {
        self.header = header
        self.prevKV = prevKV
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.prevKV)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.prevKV)
    }
}

/// Deletes one key or a range of keys, at one new revision.
public struct DeleteRangeRequest: ProtobufMessage {
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []
    /// Whether to return the deleted keys.
    public var prevKV: Bool = false

    public init() {}

    public init(
        key: [UInt8] = [],
        rangeEnd: [UInt8] = [],
        prevKV: Bool = false
    ) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.prevKV = prevKV
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.key)
            case 2: try reader.read(into: &self.rangeEnd)
            case 3: try reader.read(into: &self.prevKV)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.key)
        bytes.appendField(2, self.rangeEnd)
        bytes.appendField(3, self.prevKV)
    }
}

/// The deleted keys. The revision is new only if any key was deleted.
public struct DeleteRangeResponse: ProtobufMessage {
    public var header: ResponseHeader?
    /// The number of deleted keys.
    public var deleted: Int64 = 0
    public var prevKVs: [KeyValue] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        deleted: Int64 = 0,
        prevKVs: [KeyValue] = []
    ) {
        self.header = header
        self.deleted = deleted
        self.prevKVs = prevKVs
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.deleted)
            case 3: try reader.append(to: &self.prevKVs)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.deleted)
        bytes.appendElements(3, self.prevKVs)
    }
}

/// One operation of a transaction.
public struct RequestOp: ProtobufMessage {
    public enum Request: Sendable, Equatable {
        case range(RangeRequest)
        case put(PutRequest)
        case deleteRange(DeleteRangeRequest)
        case txn(TxnRequest)
    }

    /// One operation.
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
            case 1: try reader.read(into: &self.request, as: Request.range) { if case .range(let held) = $0 { held } else { nil } }
            case 2: try reader.read(into: &self.request, as: Request.put) { if case .put(let held) = $0 { held } else { nil } }
            case 3: try reader.read(into: &self.request, as: Request.deleteRange) { if case .deleteRange(let held) = $0 { held } else { nil } }
            case 4: try reader.read(into: &self.request, as: Request.txn) { if case .txn(let held) = $0 { held } else { nil } }
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        switch self.request {
        case .range(let value): bytes.appendElement(1, value)
        case .put(let value): bytes.appendElement(2, value)
        case .deleteRange(let value): bytes.appendElement(3, value)
        case .txn(let value): bytes.appendElement(4, value)
        case nil: break
        }
    }
}

/// The response to one operation of a transaction.
public struct ResponseOp: ProtobufMessage {
    public enum Response: Sendable, Equatable {
        case range(RangeResponse)
        case put(PutResponse)
        case deleteRange(DeleteRangeResponse)
        case txn(TxnResponse)
    }

    /// The response, of the same kind as the operation.
    public var response: Response?

    public init() {}

    public init(
        response: Response? = nil
    ) {
        self.response = response
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.response, as: Response.range) { if case .range(let held) = $0 { held } else { nil } }
            case 2: try reader.read(into: &self.response, as: Response.put) { if case .put(let held) = $0 { held } else { nil } }
            case 3: try reader.read(into: &self.response, as: Response.deleteRange) { if case .deleteRange(let held) = $0 { held } else { nil } }
            case 4: try reader.read(into: &self.response, as: Response.txn) { if case .txn(let held) = $0 { held } else { nil } }
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        switch self.response {
        case .range(let value): bytes.appendElement(1, value)
        case .put(let value): bytes.appendElement(2, value)
        case .deleteRange(let value): bytes.appendElement(3, value)
        case .txn(let value): bytes.appendElement(4, value)
        case nil: break
        }
    }
}

/// A condition on one key or on every key of a range, checked before the transaction writes anything.
public struct Compare: ProtobufMessage {
    public enum Operand: Sendable, Equatable {
        case version(Int64)
        case createRevision(Int64)
        case modRevision(Int64)
        case value([UInt8])
        case lease(Int64)
    }

    public var result: Compare.CompareResult = .equal
    public var target: Compare.CompareTarget = .version
    public var key: [UInt8] = []
    /// The value to compare the attribute with; without one it is 0, or no bytes.
    public var operand: Operand?
    /// The exclusive end of the range, as in a range request. Every key in the range must satisfy the condition.
    public var rangeEnd: [UInt8] = []

    public init() {}

    public init(
        result: Compare.CompareResult = .equal,
        target: Compare.CompareTarget = .version,
        key: [UInt8] = [],
        operand: Operand? = nil,
        rangeEnd: [UInt8] = []
    ) {
        self.result = result
        self.target = target
        self.key = key
        self.operand = operand
        self.rangeEnd = rangeEnd
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.result)
            case 2: try reader.read(into: &self.target)
            case 3: try reader.read(into: &self.key)
            case 4: if let value = try reader.readVarint() { self.operand = .version(Int64(bitPattern: value)) }
            case 5: if let value = try reader.readVarint() { self.operand = .createRevision(Int64(bitPattern: value)) }
            case 6: if let value = try reader.readVarint() { self.operand = .modRevision(Int64(bitPattern: value)) }
            case 7: if let value = try reader.readBytes() { self.operand = .value(value) }
            case 8: if let value = try reader.readVarint() { self.operand = .lease(Int64(bitPattern: value)) }
            case 64: try reader.read(into: &self.rangeEnd)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.result)
        bytes.appendField(2, self.target)
        bytes.appendField(3, self.key)
        switch self.operand {
        case .version(let value): bytes.appendElement(4, value)
        case .createRevision(let value): bytes.appendElement(5, value)
        case .modRevision(let value): bytes.appendElement(6, value)
        case .value(let value): bytes.appendElement(7, value)
        case .lease(let value): bytes.appendElement(8, value)
        case nil: break
        }
        bytes.appendField(64, self.rangeEnd)
    }
}

extension Compare {
    /// The required relation, read as "the key's attribute is … the operand".
    public struct CompareResult: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let equal = Self(rawValue: 0)
        public static let greater = Self(rawValue: 1)
        public static let less = Self(rawValue: 2)
        public static let notEqual = Self(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}

extension Compare {
    /// The attribute of the key to compare.
    public struct CompareTarget: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let version = Self(rawValue: 0)
        /// The create revision.
        public static let create = Self(rawValue: 1)
        /// The mod revision.
        public static let mod = Self(rawValue: 2)
        public static let value = Self(rawValue: 3)
        public static let lease = Self(rawValue: 4)

        public static var definedNumbers: ClosedRange<Int32> { 0...4 }
    }
}

/// Executes one of two lists of operations, depending on whether all comparisons hold. Atomic, at one revision.
public struct TxnRequest: ProtobufMessage {
    /// The comparisons, which must all hold. An empty list holds.
    public var compares: [Compare] = []
    /// The operations to execute if all comparisons hold.
    public var success: [RequestOp] = []
    /// The operations to execute if any comparison fails.
    public var failure: [RequestOp] = []

    public init() {}

    public init(
        compares: [Compare] = [],
        success: [RequestOp] = [],
        failure: [RequestOp] = []
    ) {
        self.compares = compares
        self.success = success
        self.failure = failure
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.append(to: &self.compares)
            case 2: try reader.append(to: &self.success)
            case 3: try reader.append(to: &self.failure)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendElements(1, self.compares)
        bytes.appendElements(2, self.success)
        bytes.appendElements(3, self.failure)
    }
}

/// Which list was executed, with one response for each of its operations.
public struct TxnResponse: ProtobufMessage {
    public var header: ResponseHeader?
    public var succeeded: Bool = false
    public var responses: [ResponseOp] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        succeeded: Bool = false,
        responses: [ResponseOp] = []
    ) {
        self.header = header
        self.succeeded = succeeded
        self.responses = responses
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.succeeded)
            case 3: try reader.append(to: &self.responses)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.succeeded)
        bytes.appendElements(3, self.responses)
    }
}

/// Deletes all versions of keys that were superseded at or before a revision.
public struct CompactionRequest: ProtobufMessage {
    public var revision: Int64 = 0
    /// Whether to respond only after the old versions are removed from this member's store.
    public var physical: Bool = false

    public init() {}

    public init(
        revision: Int64 = 0,
        physical: Bool = false
    ) {
        self.revision = revision
        self.physical = physical
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.revision)
            case 2: try reader.read(into: &self.physical)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.revision)
        bytes.appendField(2, self.physical)
    }
}

/// The compaction was executed.
public struct CompactionResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// One part of a streamed range. All parts merged are equal to the response of the unary method.
public struct RangeStreamResponse: ProtobufMessage {
    public var rangeResponse: RangeResponse?

    public init() {}

    public init(
        rangeResponse: RangeResponse? = nil
    ) {
        self.rangeResponse = rangeResponse
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.rangeResponse)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.rangeResponse)
    }
}
