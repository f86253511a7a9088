internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Draws random parameters for calls: values near the product's thresholds, and common edge cases.
struct CallParameters: Sendable {
    /// Keys that are prefixes and neighbours of each other.
    private static let names = ["a", "a/", "a/b", "a0", "aa", "b", "b\u{7F}", "c", "many/07"]
    /// Around the size up to which values are stored inline, and that of a stored result.
    private static let valueBytes = [0, 0, 0, 0, 0, 0, 255, 256, 257, 1_500, 4_200]
    static let times: [Duration] = [
        .milliseconds(300), .milliseconds(999), .seconds(1), .milliseconds(1_500), .milliseconds(2_001), .seconds(5),
    ]

    let prefix: String
    private let names: [String]
    /// The most recently granted leases, some of which have ended.
    private let leases = Guarded<[Int64]>([])
    private let lastMark = Guarded(0)
    /// The markers of writes that have failed as not applied.
    private let unapplied = Guarded<[String]>([])

    /// - Parameter hasEmptyName: whether the prefix itself is a key, which is the empty key of a client with that prefix.
    init(prefix: String, hasEmptyName: Bool = false) {
        (self.prefix, names) = (prefix, Self.names + (hasEmptyName ? [""] : []))
    }

    /// A marker that no other write has.
    func mark() -> String { "<\(prefix)\(lastMark.next())>" }

    func key(_ worker: Worker) -> String { prefix + worker.pick(names) }

    func value(_ worker: Worker) -> String {
        guard !worker.happens(oneIn: 4) else { return worker.pick(["", "1", "2", "10"]) }
        let mark = mark()
        return mark
            + String(
                repeating: ".",
                count: max(0, (worker.host.hasTinyStore ? 0 : worker.pick(Self.valueBytes)) - mark.utf8.count))
    }

    /// A key, a prefix, an interval that may be empty, or all of the workload's keys.
    func range(_ worker: Worker) -> Holdfast.KeyRange {
        let (first, second) = (Key(key(worker)), Key(key(worker)))
        return worker.pick([
            .key(first), .key(first), .prefix(first), .range(min(first, second)..<max(first, second)),
            .prefix(Key(prefix)),
        ])
    }

    /// A lease ID that is valid, has ended, or never existed.
    func lease(_ worker: Worker) -> Int64 { worker.pick(leases.value.suffix(4) + leases.value.suffix(2) + [404]) }

    func leaseOrNone(_ worker: Worker) -> Int64 { worker.happens(oneIn: 3) ? lease(worker) : 0 }

    func add(lease: Int64) { leases.change { $0 = $0.suffix(8) + [lease] } }

    /// K5: records that no key may ever contain the markers in this text.
    func forbid(_ text: String, except other: String = "") {
        let marks = text.split(separator: "<").dropFirst().map { "<\($0.prefix { $0 != ">" })>" }.filter {
            !other.contains($0)
        }
        unapplied.change { $0 += marks }
    }

    func checkUnapplied(_ client: HoldfastClient, _ host: WorkloadHost) {
        guard let keys = ResponseChecker.current.window(at: client.configuration.endpoints).history?.keys else {
            return
        }
        let forbidden = Set(unapplied.value.map { Array($0.utf8) })
        for change in (keys.first...keys.last).flatMap(keys.changes) {
            let value = change.current.value
            guard let start = value.firstIndex(of: UInt8(ascii: "<")),
                let end = value[start...].firstIndex(of: UInt8(ascii: ">")),
                forbidden.contains(Array(value[start...end]))
            else { continue }
            return host.violate(.notApplied, "\(change.current.text) is from a write that has failed as not applied")
        }
    }

    // MARK: Messages

    func rangeRequest(_ worker: Worker, isSorted: Bool = true) -> RangeRequest {
        let (key, end) = range(worker).bounds
        var request = RangeRequest(key: key, rangeEnd: end)
        (request.limit, request.keysOnly, request.countOnly) = (
            worker.pick([0, 0, 1, 2, 3, 9]), worker.happens(oneIn: 5), worker.happens(oneIn: 8)
        )
        if worker.happens(oneIn: 4) { request.revision = worker.drawRevision() }
        guard isSorted, worker.happens(oneIn: 2) else { return request }
        (request.sortOrder, request.sortTarget) = (
            worker.pick([.none, .ascend, .descend]), worker.pick([.key, .version, .create, .mod, .value])
        )
        let filters: [WritableKeyPath<RangeRequest, Int64>] = [
            \.minModRevision, \.maxModRevision, \.minCreateRevision, \.maxCreateRevision,
        ]
        for filter in filters where worker.happens(oneIn: 6) {
            let stored = stored(Array(self.key(worker).utf8), worker)
            request[keyPath: filter] = worker.pick([stored.createRevision, stored.modRevision])
        }
        return request
    }

    func putRequest(_ worker: Worker) -> PutRequest {
        var request = PutRequest(key: Array(key(worker).utf8))
        (request.prevKV, request.ignoreValue, request.ignoreLease) = (
            worker.happens(oneIn: 3), worker.happens(oneIn: 8), worker.happens(oneIn: 8)
        )
        (request.value, request.lease) = (
            request.ignoreValue ? [] : Array(value(worker).utf8), request.ignoreLease ? 0 : leaseOrNone(worker)
        )
        return request
    }

    func deleteRequest(_ worker: Worker) -> DeleteRangeRequest {
        let (key, end) = (worker.happens(oneIn: 2) ? .key(Key(key(worker))) : range(worker)).bounds
        return DeleteRangeRequest(key: key, rangeEnd: end, prevKV: worker.happens(oneIn: 2))
    }

    /// A comparison with the key's current version, revision or value, or with one that is slightly off.
    func compare(_ worker: Worker, ofRange: Bool = true) -> Compare {
        let (key, end) = (ofRange && worker.happens(oneIn: 4) ? range(worker) : .key(Key(key(worker)))).bounds
        let (stored, offset) = (stored(key, worker), Int64(worker.pick([0, 0, 0, 1, -1])))
        let (target, operand) = worker.pick([
            (Compare.CompareTarget.version, Compare.Operand.version(max(0, stored.version + offset))),
            (.create, .createRevision(max(0, stored.createRevision + offset))),
            (.mod, .modRevision(max(0, stored.modRevision + offset))),
            (.lease, .lease(stored.lease)), (.value, .value(offset == 0 ? stored.value : Array("1".utf8))),
        ])
        var compare = Compare(
            result: worker.pick([.equal, .equal, .notEqual, .less, .greater]), target: target, key: key,
            operand: operand)
        compare.rangeEnd = end
        return compare
    }

    func transaction(_ worker: Worker, depth: Int = 0) -> TxnRequest {
        func branch() -> [RequestOp] {
            (0..<worker.pick([0, 1, 1, 2, 3])).map { _ in
                switch worker.draw(below: depth < 2 ? 8 : 7) {
                case 0..<3: RequestOp(request: .put(putRequest(worker)))
                case 3..<6: RequestOp(request: .range(rangeRequest(worker, isSorted: false)))
                case 6: RequestOp(request: .deleteRange(deleteRequest(worker)))
                default: RequestOp(request: .txn(transaction(worker, depth: depth + 1)))
                }
            }
        }
        var request = TxnRequest()
        (request.compares, request.success, request.failure) = (
            (0..<worker.draw(below: 3)).map { _ in compare(worker) }, branch(), branch()
        )
        return request
    }

    /// The key as the model has it now; all zeros if it does not exist.
    func stored(_ key: [UInt8], _ worker: Worker) -> EtcdAPI.KeyValue {
        let keys = worker.beginWindow().history?.keys
        return keys.flatMap { $0[key, at: $0.last] }?.message ?? EtcdAPI.KeyValue()
    }
}
