internal import Arguments
internal import CommandCore
internal import Holdfast
internal import LiveMigration
internal import MVCC
internal import Synchronization

/// Prints the progress of a migration, and remembers which side is open.
final class MigrationProgress: Sendable {
    private struct State {
        var lastLine = ""
        var lastPrinted: HoldfastClock.Instant?
        var stoppedAt: HoldfastClock.Instant?
        var mayCloseAgain = false
        var situation =
            "This run has not stopped the writes of etcd. If an earlier one has finished, the new cluster has etcd's users, and etcd must stay closed."
    }

    private static let again = "Run the command again to continue, or with --abort to give up."
    private static let finishing = "Stop etcd, and then run `holdfast recovery finish` in the new cluster"

    private let context: CommandContext
    private let leaseGrace: Duration?
    private let state = Mutex(State())

    init(_ context: CommandContext, leaseGrace: Duration?) {
        self.context = context
        self.leaseGrace = leaseGrace
    }

    /// Which side accepts writes, for the end of an error message.
    var situation: String { state.withLock { $0.situation } }

    func report(_ event: MigrationEvent) {
        state.withLock { state in
            func note(_ line: String, isFrequent: Bool = false) {
                let isDue = state.lastPrinted.map { .now - $0 >= .seconds(1) } ?? true
                guard !isFrequent || (isDue && line != state.lastLine) else { return }
                (state.lastLine, state.lastPrinted) = (line, isFrequent ? .now : nil)
                context.note(line)
            }
            switch event {
            case .claimed: state.situation = "This run has not stopped the writes of etcd. \(Self.again)"
            case .downloading: note("downloading a snapshot of etcd")
            case .resuming(let revision): note("continuing the copy after revision \(revision.number)")
            case .copying(let versions, let keys):
                note(
                    "copying \(CountText.text(keys, "key")) with history: \(CountText.text(versions, "version")) so far",
                    isFrequent: true)
            case .following(let revision, let behind):
                note("following: at revision \(revision.number), \(behind) behind", isFrequent: true)
            case .stoppingWrites:
                state.stoppedAt = .now
                note("stopping the writes of etcd")
            case .comparing(let keys):
                note("comparing: \(CountText.text(keys, "key is", "keys are")) equal", isFrequent: true)
            case .alarmWasSlow: state.mayCloseAgain = true
            case .sourceReopened:
                state.stoppedAt = nil
                state.situation = "etcd accepts writes again. \(Self.again)"
                if state.mayCloseAgain {
                    state.situation =
                        "etcd accepts writes again, but a delayed request may still close it: --abort then opens it. \(Self.again)"
                }
                note("cleared the alarm that stopped the writes of etcd")
            case .sourceLeftClosed:
                state.situation =
                    "etcd may still reject writes: its alarm could not be cleared, or is not this run's. \(Self.again)"
            case .undecided:
                state.situation =
                    "It is unknown whether the new cluster is open, so etcd stays closed. Do not disarm its alarm. \(Self.again)"
            case .finished(let summary):
                state.situation = "The migration is finished."
                try? context.write(Lines(lines(of: summary, pause: state.stoppedAt.map { .now - $0 })))
            }
        }
    }

    private func lines(of summary: MigrationSummary, pause: Duration?) -> [String] {
        guard let counts = summary.counts, let pause else {
            return ["The migration was already finished, at revision \(summary.revision.number). \(Self.finishing)."]
        }
        let advice =
            if let leaseGrace {
                "Stop etcd within \(leaseGrace.components.seconds) s: it rejects writes, but still serves old values and renews leases, so after that time a lock can get a second holder."
            } else if counts.leases > 0 {
                "\(Self.finishing). Until then the leases of etcd do not expire, because it still renews them."
            } else {
                "Stop etcd: it rejects writes, but still serves old values."
            }
        return [
            "Migrated \(CountText.text(counts.keys, "key")), \(CountText.text(counts.leases, "lease")) and "
                + "\(CountText.text(counts.users, "user")) at revision \(summary.revision.number). "
                + "Writes were stopped for \(Int(pause / .milliseconds(1))) ms.",
            "The new cluster is open. \(advice)",
        ]
    }
}

extension MigrationError {
    var text: String {
        func key(_ bytes: [UInt8], ifUnbounded text: String) -> String { bytes == [0] ? text : Escapes.quoted(bytes) }
        return switch self {
        case .historyLost: "etcd compacts its changes before they are copied: compact less often during the migration"
        case .otherAlarm(let member):
            "etcd has a CORRUPT alarm (memberID:\(member)) that is not of this migration: its data is damaged, or it was moved elsewhere"
        case .sourceOpen:
            "the migration has finished, but the alarm of etcd was cleared, so both clusters accept writes: stop etcd"
        case .alarmCleared: "the alarm that stops the writes of etcd was cleared during the switch"
        case .different(let start, let end):
            "the keys from \(key(start, ifUnbounded: "the first")) to \(key(end, ifUnbounded: "the last")) differ, so the copy was dropped. "
                + "Check that the members of etcd agree: etcdctl endpoint hashkv --cluster"
        case .authChanged: "users or roles of etcd changed during the switch"
        case .tablesTooLarge: "leases, users and roles exceed 48 MiB together: move by a snapshot instead"
        case .otherSource(let cluster):
            "the new cluster is the target of a migration from another etcd, cluster \(String(cluster, radix: 16))"
        case .sourceChanged(let last, let now):
            "the migration finished at revision \(last.number), but etcd is now at revision \(now.number): its alarm was cleared, "
                + "and the new cluster lacks the writes since"
        case .takenOver: "another `holdfast migrate` has taken the migration over"
        case .alreadyFinished: "the migration is finished, and the new cluster serves clients: it cannot be aborted"
        case .targetIsMirror:
            "the cluster at --to is a mirror, and neither cluster was changed. Migrate into a new cluster, or stop etcd and run `holdfast mirror takeover`"
        case .invalidResponse: "invalid response from the new cluster: it reports no migration"
        }
    }
}
