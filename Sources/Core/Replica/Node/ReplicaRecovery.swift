internal import Bytes
internal import Coordination
public import Determinism
public import Raft
public import Storage

/// Opens a member's directory: reads the stored data and creates the ``ReplicaNode`` from it.
///
///     begin ──► disk operations ──► completed … ──► ready | failed
public struct ReplicaRecovery: Sendable {
    /// What to do next.
    public enum Progress: Sendable {
        /// Carry out these operations and report their completions.
        case working([DiskOperation])
        /// The member can take part. `recovered` describes the stored data. The node continues the returned operations.
        indirect case ready(ReplicaNode, recovered: RecoveredLog, [DiskOperation])
        /// The directory cannot be used. Acknowledged data was not changed.
        case failed(ReplicaError)
    }

    private let member: MemberID
    private let options: Options
    private let start: ClusterStart
    private let description: MemberDescription
    private let seed: UInt64
    @Indirect private var storage: DurableLog
    @Indirect private var decoder = StateSnapshotDecoder()
    private var snapshotBytes = 0
    /// Whether the disk is too full to start.
    public private(set) var isOutOfSpace = false

    /// `seed` determines this member's election timeouts and identifies its process, so it must differ at each start.
    public init(
        member: MemberID, options: Options, storage: DurableLog, start: ClusterStart,
        description: MemberDescription = MemberDescription(), seed: UInt64
    ) {
        self.member = member
        self.options = options
        self.storage = storage
        self.start = start
        self.description = description
        self.seed = seed
    }

    public mutating func begin(now: Instant) -> Progress {
        advance([storage.step(.recover)], now: now)
    }

    public mutating func completed(_ completions: [DiskCompletion], now: Instant) -> Progress {
        advance(completions.map { storage.step(.completed($0)) }, now: now)
    }

    /// Checks whether a disk that was too full has space again. Call it regularly while recovery is in progress.
    public mutating func retry(now: Instant) -> Progress {
        advance([storage.step(.retry)], now: now)
    }

    private mutating func advance(_ news: [StorageEffects], now: Instant) -> Progress {
        var operations: [DiskOperation] = []
        var found: RecoveredLog?
        for effects in news {
            operations += effects.operations
            for event in effects.events {
                switch event {
                case .recoveredSnapshotBytes(let bytes):
                    _ = decoder.add(bytes)
                    snapshotBytes += bytes.count
                case .recovered(let recovered): found = recovered
                case .failed(let failure): return .failed(.storage(failure))
                case .degraded: isOutOfSpace = true
                case .restored: isOutOfSpace = false
                case .snapshotDurable, .snapshotFailed, .snapshotWantsBytes, .snapshotChunkStored, .snapshotInstalled,
                    .snapshotNotInstalled, .snapshotRead, .snapshotNotRead, .reread, .damageFound, .damageRepaired,
                    .rewritten, .rewriteFailed, .closed:
                    break
                }
            }
        }
        guard let found else { return .working(operations) }
        do throws(ReplicaError) {
            return .ready(try node(from: found, now: now), recovered: found, operations)
        } catch {
            return .failed(error)
        }
    }

    private mutating func node(from found: RecoveredLog, now: Instant) throws(ReplicaError) -> ReplicaNode {
        var state = CoordinationState()
        if let snapshot = found.snapshot {
            guard let decoded = decoder.state, decoded.appliedIndex == snapshot.index.position,
                decoded.appliedTerm == snapshot.term.number
            else {
                throw .snapshotNotUnderstood(snapshot)
            }
            state = decoded
            guard state.featureLevel <= options.commandSet.level else {
                throw .releaseTooOld(clusterLevel: state.featureLevel)
            }
        }
        let base: RecoveredState
        do throws(RecoveredState.Fault) {
            base = try RecoveredState(
                hardState: found.hardState, base: found.snapshot ?? .bootstrap(start.configuration),
                entries: found.entries)
        } catch {
            throw .recoveredState(error)
        }
        return ReplicaNode(
            member: member, options: options, recovered: found, base: base, start: start, description: description,
            storage: storage, state: state,
            snapshots: SnapshotWork(latest: found.snapshot, bytes: snapshotBytes, format: decoder.format), seed: seed,
            now: now)
    }
}
