internal import Bytes
public import Coordination
public import Raft
public import Storage

/// Creates the log of a member that starts with an existing state, as a value.
/// It uses the same code path as a snapshot that is received from a leader.
///
///     begin ─► a new log is created ─► the state, chunk by chunk ─► installed ─► closed ─► founded
///
/// The snapshot is of term 0. So the member counts as one that has not taken part in a cluster,
/// and waits for recognition like a member with an empty directory.
public struct InitialLogBuilder: Sendable {
    public enum Progress: Sendable {
        /// Carry out these operations and report their completions.
        case working([DiskOperation])
        /// The log is durable. Operations that are still outstanding can be ignored.
        case founded
        case failed(StorageError)
        /// The disk is full.
        case noSpace(DiskError?)
    }

    private let metadata: SnapshotMetadata
    @Indirect private var storage: DurableLog
    @Indirect private var encoder: StateSnapshotEncoder
    /// The next chunk to store; nil at the end.
    private var next: [UInt8]?
    private var offset = 0

    /// - Parameter storage: a log in an empty directory that has received no input yet.
    public init(storage: DurableLog, state: CoordinationState, configuration: Configuration) {
        self.storage = storage
        metadata = SnapshotMetadata(
            index: LogIndex(state.appliedIndex), term: Term(state.appliedTerm),
            stamp: ClusterTime(nanoseconds: state.time), configuration: configuration)
        encoder = StateSnapshotEncoder(state)
        next = encoder.next(bytesMax: storage.options.snapshotChunkBytes)
    }

    public mutating func begin() -> Progress { advance([storage.step(.recover)]) }

    public mutating func completed(_ completions: [DiskCompletion]) -> Progress {
        advance(completions.map { storage.step(.completed($0)) })
    }

    private mutating func advance(_ news: [StorageEffects]) -> Progress {
        var news = news
        var operations: [DiskOperation] = []
        var read = 0
        // Storing an event's next input can produce further effects.
        while read < news.count {
            let effects = news[read]
            read += 1
            operations += effects.operations
            for event in effects.events {
                switch event {
                case .recovered, .snapshotChunkStored:
                    if let chunk = takeChunk() { news.append(storage.step(chunk)) }
                case .snapshotInstalled: news.append(storage.step(.close))
                case .closed: return .founded
                case .failed(let failure): return .failed(failure)
                case .degraded(let failure): return .noSpace(failure)
                case .snapshotNotInstalled: return .noSpace(nil)
                case .recoveredSnapshotBytes, .snapshotDurable, .snapshotFailed, .snapshotWantsBytes, .snapshotRead,
                    .snapshotNotRead, .reread, .damageFound, .damageRepaired, .rewritten, .rewriteFailed, .restored:
                    break
                }
            }
        }
        return .working(operations)
    }

    private mutating func takeChunk() -> StorageInput? {
        guard let chunk = next else { return nil }
        next = encoder.next(bytesMax: storage.options.snapshotChunkBytes)
        defer { offset += chunk.count }
        return .receiveSnapshotChunk(metadata, offset: offset, bytes: chunk, done: next == nil)
    }
}
