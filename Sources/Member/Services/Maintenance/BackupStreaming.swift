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
    public var keepsState: Bool { true }

    init(_ state: CoordinationState, clusterID: UInt64) {
        writer = EtcdSnapshotWriter(state, clusterID: clusterID)
    }

    public mutating func next() -> [UInt8]? {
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
