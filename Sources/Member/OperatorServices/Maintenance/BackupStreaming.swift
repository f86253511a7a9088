internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import EtcdFiles
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration
public import ServiceCore
internal import Synchronization

/// Sends a backup to a client: in pieces of 32 KiB as etcd does, and the hash in its own message.
///
/// A thread builds the messages, at most two jobs ahead of the client. The loop only passes them on.
public final class BackupStreaming: ResponseStream {
    /// The number of writer steps in one job. It limits what the loop sends in one turn, and how long other backups
    /// wait for the thread.
    static let stepsPerJob = 8

    private let builder: BackupBuilder
    private let steps: Int
    private let thread: WorkerThread
    private let wake: () -> Void
    /// Returns the error once the caller may no longer have the backup.
    private let denial: () -> RequestError?
    private var ready = Queue<[UInt8]>()
    private var isBuilding = false
    private var isComplete = false
    /// Whether the last call of ``next()`` found no message.
    private var isWaiting = false

    public private(set) var idleReason = StreamIdleReason.waiting
    public var isFinished: Bool { isComplete && ready.isEmpty }
    public var keepsState: Bool { true }

    init(for call: Call, of member: ServiceHost, on thread: WorkerThread, denial: @escaping () -> RequestError?) {
        builder = BackupBuilder(EtcdSnapshotWriter(member.node.state, clusterID: member.clusterID))
        (steps, self.thread, wake, self.denial) = (member.slice(Self.stepsPerJob), thread, call.waker, denial)
    }

    public func next() -> [UInt8]? {
        if let error = denial() {
            idleReason = .rejected(error)
            return nil
        }
        let message = ready.popFirst()
        isWaiting = message == nil
        buildMore()
        return message
    }

    private func buildMore() {
        guard !isBuilding, !isComplete, ready.count <= steps else { return }
        isBuilding = true
        thread.submit({ [builder, steps] in builder.build(steps: steps) }, then: { [weak self] in self?.take($0) })
    }

    private func take(_ part: BackupBuilder.Part) {
        (isBuilding, isComplete) = (false, part.isLast)
        for message in part.messages { ready.append(message) }
        buildMore()
        guard isWaiting else { return }
        isWaiting = false
        wake()
    }
}

/// Encodes the messages of one backup, on any thread.
private final class BackupBuilder: Sendable {
    struct Part {
        var messages: [[UInt8]] = []
        var isLast = false
    }

    private static let pieceBytes = 32 << 10

    private let writer: Mutex<EtcdSnapshotWriter>

    init(_ writer: EtcdSnapshotWriter) { self.writer = Mutex(writer) }

    func build(steps: Int) -> Part {
        writer.withLock { writer in
            var part = Part()
            for _ in 0..<steps {
                guard case .piece(let bytes, let remaining) = writer.next(bytesMax: Self.pieceBytes) else { continue }
                let response = SnapshotResponse(
                    remainingBytes: UInt64(remaining), blob: bytes, version: EtcdCompatibility.version)
                part.messages.append(response.encoded())
            }
            part.isLast = writer.hasEnded
            return part
        }
    }
}
