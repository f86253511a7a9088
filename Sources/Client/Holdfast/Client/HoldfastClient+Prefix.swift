internal import Bytes
internal import EtcdAPI
internal import Protobuf

extension HoldfastClient {
    /// A client that sees only the keys below a prefix, and sees them without it. It shares the connections of this client.
    ///
    /// The prefix also applies to locks, elections, queues, counters, barriers, change feeds and the ranges of permissions. Topics, unique names, partitions, fences and request IDs have
    /// names of their own, which it does not change. It separates programs that cooperate; only permissions keep a program out of other keys.
    public func withPrefix(_ prefix: String) -> HoldfastClient {
        var client = self
        client.prefix += prefix
        return client
    }

    var withoutPrefix: HoldfastClient {
        var client = self
        client.prefix = ""
        return client
    }

    /// The key as it is in the store.
    func absolute(_ key: Key) -> Key { Key(Array(prefix.utf8) + key.bytes) }

    func absolute(_ range: KeyRange) -> KeyRange {
        var (start, end) = (range.start, range.end)
        if !prefix.isEmpty { KeyPrefix(prefix).add(to: &start, &end) }
        return KeyRange(start: start, end: end)
    }

    /// The part of a range of the store that this client sees; nil if there is none.
    func relative(_ range: KeyRange) -> KeyRange? {
        guard !prefix.isEmpty else { return range }
        let first = Key(prefix)
        func inside(_ key: Key) -> Key? {
            key.bytes.starts(with: first.bytes) ? Key(Array(key.bytes.dropFirst(first.bytes.count))) : nil
        }
        if case .key(let key) = range.form { return inside(key).map { .key($0) } }
        guard let start = inside(max(Key(range.start), first)) else { return nil }
        guard case .range(let keys) = range.form else { return .from(start) }
        guard keys.upperBound > max(keys.lowerBound, first) else { return nil }
        return inside(keys.upperBound).map { .range(start..<$0) } ?? .from(start)
    }

    func addingPrefix<Request: ProtobufMessage>(to request: Request) -> Request {
        guard !prefix.isEmpty, var changed = request as? any KeyRequest else { return request }
        changed.add(KeyPrefix(prefix))
        return changed as? Request ?? request
    }

    func removingPrefix<Response: ProtobufMessage>(from response: Response) -> Response {
        guard !prefix.isEmpty, var changed = response as? any KeyResponse else { return response }
        changed.remove(KeyPrefix(prefix))
        return changed as? Response ?? response
    }
}

/// The prefix of a client; not empty.
struct KeyPrefix {
    private let bytes: [UInt8]

    init(_ text: String) { bytes = Array(text.utf8) }

    func add(to key: inout [UInt8]) { key = bytes + key }

    func add(to start: inout [UInt8], _ end: inout [UInt8]) {
        let isOpen = end == [0]
        // A range that starts with a zero byte starts at the empty key, unless it is exactly that one-byte key or
        // prefix.
        start = start == [0] && !end.isEmpty && end != [1] ? bytes : bytes + start
        if !end.isEmpty { end = isOpen ? KeyRange.prefix(Key(bytes)).end : bytes + end }
        invariant(contains(start), "a range of a client begins within its prefix")
        invariant(isOpen || end.isEmpty || contains(end), "a range of a client ends within its prefix")
    }

    func remove(from key: inout [UInt8]) { if key.starts(with: bytes) { key.removeFirst(bytes.count) } }

    func remove(from keyValue: inout EtcdAPI.KeyValue?) {
        guard var changed = keyValue else { return }
        remove(from: &changed.key)
        keyValue = changed
    }

    func remove(from keyValues: inout [EtcdAPI.KeyValue]) {
        for index in keyValues.indices { remove(from: &keyValues[index].key) }
    }

    fileprivate func contains(_ key: [UInt8]) -> Bool { key.starts(with: bytes) }
}

private protocol KeyRequest { mutating func add(_ prefix: KeyPrefix) }

extension PutRequest: KeyRequest {
    fileprivate mutating func add(_ prefix: KeyPrefix) { prefix.add(to: &key) }
}

extension RangeRequest: KeyRequest {
    fileprivate mutating func add(_ prefix: KeyPrefix) { prefix.add(to: &key, &rangeEnd) }
}

extension DeleteRangeRequest: KeyRequest {
    fileprivate mutating func add(_ prefix: KeyPrefix) { prefix.add(to: &key, &rangeEnd) }
}

extension TxnRequest: KeyRequest {
    fileprivate mutating func add(_ prefix: KeyPrefix) {
        func adding<Request: KeyRequest>(_ request: Request) -> Request {
            var request = request
            request.add(prefix)
            return request
        }
        func adding(_ operation: RequestOp) -> RequestOp {
            switch operation.request {
            case .range(let range): RequestOp(request: .range(adding(range)))
            case .put(let put): RequestOp(request: .put(adding(put)))
            case .deleteRange(let deletion): RequestOp(request: .deleteRange(adding(deletion)))
            case .txn(let nested): RequestOp(request: .txn(adding(nested)))
            case nil: operation
            }
        }
        compares = compares.map { compare in
            var compare = compare
            prefix.add(to: &compare.key, &compare.rangeEnd)
            return compare
        }
        (success, failure) = (success.map(adding), failure.map(adding))
    }
}

/// A response whose keys need the client's prefix removed. The previous keys of a write need not be handled, because
/// the library never asks for them.
private protocol KeyResponse { mutating func remove(_ prefix: KeyPrefix) }

extension RangeResponse: KeyResponse {
    fileprivate mutating func remove(_ prefix: KeyPrefix) { prefix.remove(from: &kvs) }
}

extension TxnResponse: KeyResponse {
    fileprivate mutating func remove(_ prefix: KeyPrefix) {
        for index in responses.indices {
            guard case .range(var found) = responses[index].response else { continue }
            found.remove(prefix)
            responses[index].response = .range(found)
        }
    }
}

extension LeaseTimeToLiveResponse: KeyResponse {
    fileprivate mutating func remove(_ prefix: KeyPrefix) {
        keys = keys.filter(prefix.contains)
        for index in keys.indices { prefix.remove(from: &keys[index]) }
    }
}
