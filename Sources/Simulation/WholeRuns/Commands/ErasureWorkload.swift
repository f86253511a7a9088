internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// D4: stores markers in all tables, deletes them and runs an erasure. Afterwards no snapshot has a marker, live data
/// is unchanged, and a retried request is not executed again.
final class ErasureWorkload: ModelWorkload {
    static let needsRoot = true
    static let lines = [["compaction", "--physical", "--audit"], ["topic", "erase"]]
    /// The workloads that can run beside this one. The others expect audit records, quarantines and stored results to
    /// outlast what they have deleted.
    static let company: Set = ["erasure", "lock", "election", "partition", "bank", "topic", "feed", "cache"]

    private static let prefix = "erasure/"

    private let commands: CommandWorkload
    /// The same in the whole run, because an erasure also covers the data of other clients.
    private let erasesAudit: Bool

    init(_ host: WorkloadHost) { (commands, erasesAudit) = (CommandWorkload(host), host.choose(below: 4) > 0) }

    func prepare(_ client: HoldfastClient) async throws {
        var (range, policy) = (AuditedRange(), NamePolicy(comparing: ["unicode", "lookalike"]))
        (range.prefix, range.values, range.bytes) = (Array((Self.prefix + "audited/").utf8), true, 1 << 20)
        (policy.quarantine, policy.indexesOwners) = (.seconds(3_600), true)
        _ = try await client.change(.auditConfigure, range)
        try await retryPreparation { try await client.uniqueNames(in: "erasure").createIfMissing(policy) }
    }

    func work(_ worker: Worker) async throws {
        try await worker.makeCalls(every: .seconds(8)) {
            let script = CommandScript(commands, worker)
            switch worker.draw(below: 3) {
            case 0: try await eraseKey(script)
            case 1: try await eraseName(script)
            default: try await eraseMessage(script)
            }
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let history = ResponseChecker.current.window(at: client.configuration.endpoints).history
        return history?.isErasing == true ? (.erasure, "an erasure is not complete") : nil
    }

    private func erase(through revision: Int64, _ script: CommandScript) async throws {
        try await script.change(["compaction", "\(revision)", "--physical"] + (erasesAudit ? ["--audit"] : []))
    }

    private func expect(_ script: CommandScript, erased: [String], kept: [String] = []) {
        guard let snapshot = script.window.history?.snapshot else { return }
        for marker in erased + kept {
            let isFound = snapshot.contains(text: marker)
            script.worker.expect(.erasure, in: script.window, "a snapshot \(isFound ? "has" : "lacks") \(marker)") {
                _ in
                isFound == kept.contains(marker)
            }
        }
    }

    private func eraseKey(_ script: CommandScript) async throws {
        let (client, name) = (script.worker.client, script.name + ".")
        let (key, audited) = (Self.prefix + name + "key", Self.prefix + "audited/" + name)
        try await client.put(audited + "old-key", name + "audited")
        try await client.put(audited + "kept", name + "replaced")
        try await client.put(audited + "kept", name + "current")
        try await client.delete(.key(Key(audited + "old-key")))
        try await client.put(key, name + "value")
        // The stored result of this request contains the key and the value.
        let (deletion, id) = (DeleteRangeRequest(key: Array(key.utf8), prevKV: true), RequestID(name + "id"))
        let revision = try await client.change(.kvDeleteRange, deletion, id: id).header?.revision ?? 0
        if script.worker.happens(oneIn: 2) { try await client.compact(to: Holdfast.Revision(revision)) }
        try await erase(through: revision, script)
        let inAuditLog = [name + "old-key", name + "audited", name + "replaced"]
        expect(
            script, erased: [key, name + "value"] + (erasesAudit ? inAuditLog : []), kept: erasesAudit ? [] : inAuditLog
        )

        var request = ReadAuditRequest()
        (request.name, request.exact) = (Array((audited + "kept").utf8), true)
        let records = try await client.auditRecords(request)
        script.worker.expect(.erasure, in: script.window, "a key has the audit records \(records)") { _ in
            records.count == 2 && records[0].value == Array((name + "current").utf8)
        }
        try await client.put(key, "new")
        _ = try? await client.change(.kvDeleteRange, deletion, id: id)
        script.worker.expect(.once, in: script.window, "a deletion of \(key) is executed twice") { _ in
            !script.stored(MVCC.KeyRange(key: Array(key.utf8))).isEmpty
        }
    }

    private func eraseName(_ script: CommandScript) async throws {
        let (names, name) = (script.worker.client.uniqueNames(in: "erasure"), script.name + ".")
        let (released, owner, kept) = (name + "user1", name + "owner", name + "kept")
        try await script.change(["unique", "claim", "erasure", kept, "other"])
        try await script.change(["unique", "claim", "erasure", released, owner, "--request-id", name + "id"])
        try await script.change(["unique", "release", "erasure", released, owner])
        let isBlocked = script.worker.happens(oneIn: 3)
        if isBlocked { try await script.change(["unique", "block", "erasure", released]) }
        try await erase(through: 1, script)
        let lookalike = try NamingPolicy(steps: [.unicode, .lookalike]).forms(of: Array(released.utf8)).lookalikes
        expect(script, erased: [released, owner] + lookalike.map(\.string), kept: [kept])

        func isGranted(_ value: String, to owner: String) async throws -> Bool {
            do throws(HoldfastError) {
                if case .granted = try await names.claim(value, for: owner) { return true }
            } catch {
                guard error.code == .quarantined else { throw error }
            }
            return false
        }
        var granted = [try await isGranted(released, to: "other"), try await isGranted(name + "userl", to: "other")]
        if isBlocked {
            granted.append(try await isGranted(released, to: owner))
            try await script.change(["unique", "unblock", "erasure", released])
        }
        let isReturned = try await isGranted(released, to: owner)
        script.worker.expect(.erasure, in: script.window, "an erased name is granted: \(granted), \(isReturned)") { _ in
            !granted.contains(true) && isReturned
        }
    }

    private func eraseMessage(_ script: CommandScript) async throws {
        let topic = script.worker.client.topic(script.name)
        let (payloads, place) = ((0..<3).map { "\(script.name).message-\($0)" }, script.worker.draw(below: 3))
        try await topic.configure()
        let first = try await topic.publish(payloads.map { Value($0) })
        if script.worker.happens(oneIn: 2) {
            try await topic.erase(at: first + Int64(place))
        } else {
            try await script.change(["topic", "erase", script.name, "\(first + Int64(place))"])
        }
        expect(script, erased: [payloads[place]], kept: payloads.filter { $0 != payloads[place] })
        try await topic.publish("last")
        var found: [String] = []
        try await topic.withMessages(from: .oldest) { messages in
            for try await message in messages {
                found.append("\(message.offset - first) \(message.isErased ? "erased" : "")\(message.value)")
                if message.offset >= first + 3 { break }
            }
        }
        let expected = (payloads + ["last"]).enumerated().map { "\($0) \($0 == place ? "erased" : $1)" }
        script.worker.expect(.erasure, in: script.window, "a subscriber gets \(found)") { _ in found == expected }
    }
}
