internal import Coordination
package import EtcdAPI
package import MVCC
internal import Protobuf

/// A response as a list of parts, so that its keys and values can be encoded later and in steps. The bytes are those of ``EtcdResponse``.
package struct ResponseParts {
    enum Part {
        case bytes([UInt8])
        /// Elements of a repeated field.
        case keys(FoundKeys, field: Int)
        /// The parts up to the matching `end` are a message in this field.
        case begin(field: Int)
        case end
    }

    /// The most that tags, lengths, revisions and a lease add to a key and its value.
    static let keyOverheadBytes = 56

    private(set) var parts: [Part] = []

    init(_ result: RangeResult, _ header: ResponseHeader) { add(result, header) }

    /// The response of an election.
    package init(leader: MVCC.KeyValue, _ header: ResponseHeader) {
        parts = [.bytes(LeaderResponse(header: header).encoded()), .keys(.ready([leader]), field: 2)]
    }

    /// The first part begins with the header.
    mutating func changeHeader(_ change: ([UInt8]) -> [UInt8]) {
        if case .bytes(let start)? = parts.first { parts[0] = .bytes(change(start)) }
    }

    /// The memory that the parts take while they wait. Values are shared with the store.
    var memoryBytes: Int {
        parts.reduce(96 * parts.count) { sum, part in
            guard case .keys(.ready(let keyValues), _) = part else { return sum }
            return keyValues.reduce(sum) { $0 + $1.key.count + 128 }
        }
    }

    /// Makes deferred keys release their own view of the store, as far as they can be read from this one.
    mutating func detach(for view: StoreView) -> Bool {
        var hasDeferred = false
        for place in parts.indices {
            guard case .keys(.deferred(let read), let field) = parts[place] else { continue }
            (parts[place], hasDeferred) = (.keys(.deferred(read.detached(ifReadableIn: view)), field: field), true)
        }
        return hasDeferred
    }

    /// Nil for results without keys.
    init?(_ result: CommandResult, _ header: ResponseHeader, adding fields: [UInt8] = []) {
        switch result {
        case .put(let put): add(put, header)
        case .deleteRange(let delete): add(delete, header)
        case .transaction(let transaction): add(transaction, header)
        case .registry(let registry):
            guard let transaction = registry.transaction else { return nil }
            parts = [.bytes(HoldfastResponse.registry(RegistryResult(registry.result), header) + fields)]
            nest(HoldfastResponse.transactionField) { $0.add(transaction, header) }
        default: return nil
        }
    }

    private mutating func add(_ result: RangeResult, _ header: ResponseHeader) {
        addBytes { RangeResponse.encodeHeader(header, to: &$0) }
        parts.append(.keys(result.found, field: 2))
        addBytes { RangeResponse.encodeEnd(more: result.more, count: result.count, to: &$0) }
    }

    private mutating func add(_ result: PutResult, _ header: ResponseHeader) {
        parts.append(.bytes(PutResponse(header: header).encoded()))
        if let previous = result.previous { parts.append(.keys(.ready([previous]), field: 2)) }
    }

    private mutating func add(_ result: DeleteResult, _ header: ResponseHeader) {
        parts.append(.bytes(DeleteRangeResponse(header: header, deleted: result.deleted).encoded()))
        parts.append(.keys(result.found, field: 3))
    }

    private mutating func add(_ result: TransactionResult, _ header: ResponseHeader) {
        addBytes { TxnResponse.encodeStart(header, succeeded: result.succeeded, to: &$0) }
        for step in result.results {
            nest(3) { inner in
                switch step {
                case .range(let range, let at): inner.nest(1) { $0.add(range, ResponseHeader(revision: at.number)) }
                case .put(let put, let at): inner.nest(2) { $0.add(put, ResponseHeader(revision: at.number)) }
                case .deleteRange(let delete, let at):
                    inner.nest(3) { $0.add(delete, ResponseHeader(revision: at.number)) }
                case .transaction(let nested): inner.nest(4) { $0.add(nested, ResponseHeader()) }
                }
            }
        }
    }

    private mutating func addBytes(_ encode: (inout [UInt8]) -> Void) {
        var bytes: [UInt8] = []
        encode(&bytes)
        parts.append(.bytes(bytes))
    }

    private mutating func nest(_ field: Int, _ body: (inout ResponseParts) -> Void) {
        parts.append(.begin(field: field))
        body(&self)
        parts.append(.end)
    }
}

/// One view of the store that all waiting responses share. It advances with the store until a compaction.
final class SharedView {
    var view: StoreView

    init(_ view: StoreView) { self.view = view }
}

/// Measures ``ResponseParts``, and then encodes them. Each step takes about a millisecond.
struct ResponseEncoder {
    private static let keysPerStep = 4_096
    private static let bytesPerStep = 1 << 20
    /// A tag and a length.
    private static let nestingBytes = 6

    private let parts: [ResponseParts.Part]
    private var measured = 0
    private var measurement: DeferredRead.Measurement?
    /// An upper bound for the size of the response, and the most that sorting one of its ranges takes.
    private(set) var size = 0
    private(set) var sortingBytes = 0

    private var encoded = 0
    private var cursor: RangeCursor?
    /// How many keys of the current part are encoded, if they were ready.
    private var taken = 0
    /// Where the open messages begin.
    private var starts: [Int] = []
    private(set) var bytes: [UInt8] = []

    /// The state of detached reads.
    private let shared: SharedView?

    init(_ response: ResponseParts, _ shared: SharedView? = nil) { (parts, self.shared) = (response.parts, shared) }

    private func attached(_ read: DeferredRead) -> DeferredRead { shared.map { read.attached(to: $0.view) } ?? read }

    /// Returns whether ``size`` is complete.
    mutating func measure() -> Bool {
        var keysLeft = Self.keysPerStep
        while measured < parts.count {
            switch parts[measured] {
            case .bytes(let bytes): size += bytes.count
            case .begin: size += Self.nestingBytes
            case .end: break
            case .keys(.ready(let keyValues), _):
                size += keyValues.reduce(0) { $0 + $1.key.count + $1.value.count + ResponseParts.keyOverheadBytes }
            case .keys(.deferred(let read), _):
                guard keysLeft > 0 else { return false }
                var current = measurement.take() ?? DeferredRead.Measurement(attached(read))
                guard current.advance(keysMax: keysLeft) else {
                    measurement = current
                    return false
                }
                keysLeft -= current.visited
                size += current.bytes + current.keys * ResponseParts.keyOverheadBytes
                sortingBytes = max(sortingBytes, current.sortingBytes)
            }
            measured += 1
        }
        return true
    }

    /// Returns whether ``bytes`` are complete.
    mutating func encode() -> Bool {
        if bytes.isEmpty { bytes.reserveCapacity(size) }
        let end = bytes.count + Self.bytesPerStep
        while encoded < parts.count {
            switch parts[encoded] {
            case .bytes(let more): bytes += more
            case .begin(let field): starts.append(bytes.beginMessage(field))
            case .end: bytes.endMessage(begunAt: starts.removeLast())
            case .keys(.ready(let keyValues), let field):
                while taken < keyValues.count {
                    guard bytes.count < end else { return false }
                    EtcdResponse.encodeElement(keyValues[taken], field: field, to: &bytes)
                    taken += 1
                }
                taken = 0
            case .keys(.deferred(let read), let field):
                var current = cursor.take() ?? attached(read).cursor
                let last = current.advance(keysMax: Self.keysPerStep, bytesMax: Self.bytesPerStep)
                for keyValue in last?.keyValues ?? current.takeKeyValues() {
                    EtcdResponse.encodeElement(keyValue, field: field, to: &bytes)
                }
                if last == nil { cursor = current } else { encoded += 1 }
                return false
            }
            encoded += 1
        }
        return true
    }
}
