internal import ChaosCore
internal import EtcdAPI
internal import LinuxSystem
internal import LocalCluster
internal import Synchronization

/// Reads the data of each member on a separate thread: all versions of all registers, and the final state, at the same revision.
final class EvidenceReader {
    private final class Shared: Sendable {
        struct State {
            var evidence: [MemberEvidence] = []
            var remarks: [String] = []
            var isDone = false
            var isCancelled = false
            var text = ""
        }

        let state = Mutex(State())
    }

    /// The time limit until all members respond and have caught up, in nanoseconds.
    private static let timeLimit: UInt64 = 30_000_000_000

    private let shared = Shared()
    private let worker: Worker

    /// - Parameters:
    ///   - members: the members that belong to the cluster.
    ///   - pages: the history that was read before; the members may have compacted it.
    init(_ members: [MemberSpec], _ options: RunOptions, after pages: EvidenceStore.Pages) throws(SystemError) {
        let shared = shared
        worker = try Worker("evidence") {
            Self.read(members, options, pages, shared)
            shared.state.withLock { $0.isDone = true }
        }
    }

    var isDone: Bool { shared.state.withLock { $0.isDone } }
    /// The progress, for the output.
    var text: String { shared.state.withLock { $0.text } }

    func cancel() { shared.state.withLock { $0.isCancelled = true } }

    /// Waits until everything is read.
    func result() -> (evidence: [MemberEvidence], remarks: [String]) {
        worker.join()
        return shared.state.withLock { ($0.evidence, $0.remarks) }
    }

    private static func read(
        _ members: [MemberSpec], _ options: RunOptions, _ pages: EvidenceStore.Pages, _ shared: Shared
    ) {
        let retryLoop = RetryLoop(timeLimit: timeLimit) { shared.state.withLock { $0.isCancelled } }
        let readers = members.map { VersionReader($0, options, retryLoop) }
        var finalRevision: Int64 = 0
        for (member, reader) in zip(members, readers) {
            do {
                finalRevision = max(finalRevision, try reader.latestRevision())
            } catch {
                shared.state.withLock {
                    $0.remarks.append("cannot read the final revision of \(member.name): \(error)")
                }
            }
        }
        for (member, reader) in zip(members, readers) {
            do {
                var evidence = MemberEvidence(member: member.number, finalRevision: finalRevision)
                evidence.state = try reader.state(at: finalRevision)
                evidence.versions = pages.versions[member.number] ?? []
                if pages.through < finalRevision {
                    evidence.versions += try reader.versions(pages.through + 1...finalRevision) { revision in
                        let text = "reading \(member.name): revision \(revision) of \(finalRevision)"
                        shared.state.withLock { $0.text = text }
                    }
                }
                shared.state.withLock { $0.evidence.append(evidence) }
            } catch {
                shared.state.withLock { $0.remarks.append("cannot read the final data of \(member.name): \(error)") }
            }
        }
        // Only Holdfast's own members are known to have equal hashes regardless of what they were doing when asked.
        guard options.etcd == nil else { return }
        do {
            let problems = try FinalStateReader(members: members, retryLoop: retryLoop).problems(
                at: finalRevision)
            shared.state.withLock { $0.remarks += problems }
        } catch {
            shared.state.withLock { $0.remarks.append("cannot compare the members' final data: \(error)") }
        }
    }
}

/// Reads the applied index and the hash of the store from each member at the end.
struct FinalStateReader {
    private static let timeout = Duration.seconds(10)
    /// The time limit in nanoseconds for a member to apply all committed entries.
    private static let timeLimit: UInt64 = 30_000_000_000
    private static let pause = Duration.milliseconds(100)

    let members: [MemberSpec]
    let retryLoop: RetryLoop

    /// Returns the differences between the members' states at this revision.
    func problems(at revision: Int64) throws -> [String] {
        let clients = members.map { (number: $0.number, client: UnaryClient(address: $0.clientAddress)) }
        let committed = try clients.map { try status($0.client).raftIndex }.max() ?? 0
        let states = try clients.map { number, client in
            let applied = try applied(client, until: committed)
            let hash = try retryLoop.call { () throws(CallError) in
                try client.call(
                    .hashKV, HashKVRequest(revision: revision), timeout: Self.timeout)
            }
            return FinalState(
                member: number, applied: applied, hash: hash.hash, compactRevision: hash.compactRevision)
        }
        return FinalState.problems(about: states, committed: committed)
    }

    private func status(_ client: UnaryClient) throws -> StatusResponse {
        try retryLoop.call { () throws(CallError) in try client.status(timeout: Self.timeout) }
    }

    private func applied(_ client: UnaryClient, until committed: UInt64) throws -> UInt64 {
        let deadline = Clocks.monotonic() + Self.timeLimit
        while true {
            let applied = try status(client).raftAppliedIndex
            if applied >= committed || Clocks.monotonic() > deadline { return applied }
            Clocks.sleep(Self.pause)
        }
    }
}
