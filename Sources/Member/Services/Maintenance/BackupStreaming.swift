internal import Coordination
internal import EtcdAPI
internal import EtcdFiles
internal import Protobuf
internal import ServerConfiguration

/// Sends a backup to a client: in pieces of 32 KiB as etcd does, and the hash in its own message.
public struct BackupStreaming: ResponseStream {
    static let pieceBytes = 32 << 10

    private var writer: EtcdSnapshotWriter
    private var hasBody = false
    public private(set) var isFinished = false
    public private(set) var idleReason = StreamIdleReason.working
    /// Returns the error once the caller may no longer have the backup.
    private let denial: () -> RequestError?
    public var keepsState: Bool { true }

    init(_ state: CoordinationState, clusterID: UInt64, denial: @escaping () -> RequestError? = { nil }) {
        (writer, self.denial) = (EtcdSnapshotWriter(state, clusterID: clusterID), denial)
    }

    public mutating func next() -> [UInt8]? {
        if let error = denial() {
            idleReason = .rejected(error)
            return nil
        }
        switch writer.next(bytesMax: Self.pieceBytes) {
        case .counting, .ended: return nil
        case .piece(let bytes, let remaining):
            // The piece after which nothing remains is followed by the hash.
            isFinished = hasBody
            hasBody = remaining == 0
            return SnapshotResponse(
                remainingBytes: UInt64(remaining), blob: bytes, version: EtcdCompatibility.version
            ).encoded()
        }
    }
}
