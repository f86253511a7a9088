internal import EtcdAPI
internal import Holdfast
internal import Workloads

/// The client for one call. Some calls use a client that has the workload's prefix.
struct ClientScope {
    let client: HoldfastClient
    let prefix: [UInt8]

    /// - Parameter other: nil for the client of the worker.
    init(_ worker: Worker, mayUse prefix: String, of other: HoldfastClient? = nil) {
        let (plain, isUsed) = (other ?? worker.client, worker.happens(oneIn: 3))
        // Nested prefixes are concatenated.
        let nested = plain.withPrefix(String(prefix.prefix(2))).withPrefix(String(prefix.dropFirst(2)))
        (client, self.prefix) = isUsed ? (nested, Array(prefix.utf8)) : (plain, [])
    }

    func relative(_ key: [UInt8]) -> Key { Key(Array(key.dropFirst(prefix.count))) }

    func relative(_ range: KeyRange) -> KeyRange {
        let (key, end) = range.bounds
        guard !prefix.isEmpty else { return range }
        return end.isEmpty
            ? .key(relative(key)) : end.starts(with: prefix) ? .range(relative(key)..<relative(end)) : .all
    }

    func absolute(_ found: Holdfast.KeyValue) -> EtcdAPI.KeyValue {
        var message = found.message
        message.key = prefix + message.key
        return message
    }

    /// The event's key-value pair with the full key. A deletion has only its key and revision.
    func absolute(_ event: WatchEvent) -> EtcdAPI.KeyValue {
        if case .put(let written, _) = event { return absolute(written) }
        return EtcdAPI.KeyValue(key: prefix + event.key.bytes, modRevision: event.revision.number)
    }
}
