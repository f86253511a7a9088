import Bytes
import Coordination
import MVCC
import Testing

@testable import EtcdFiles

func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

extension CoordinationState {
    /// Applies a command as the next entry, a second after the previous one.
    @discardableResult
    mutating func run(_ command: Command) -> Outcome? {
        let progress = apply(
            index: appliedIndex + 1, term: 1, stamp: time + 1_000_000_000, payload: command.encode()[...])
        if case .done(let outcome) = progress { return outcome }
        return nil
    }

    mutating func put(_ key: String, _ value: String = "value", lease: Int64 = 0) {
        run(.put(PutOperation(key: bytes(key), value: bytes(value), lease: LeaseID(lease))))
    }

    /// The encoding that members send each other. Equal states have equal encodings.
    var encoded: [UInt8] {
        var encoder = StateSnapshotEncoder(self)
        var all: [UInt8] = []
        while let piece = encoder.next(bytesMax: 1 << 16) { all += piece }
        return all
    }

    func snapshotFile(pieceBytes: Int = 32 << 10) -> [UInt8] {
        var writer = EtcdSnapshotWriter(self, clusterID: 0xC1)
        var file: [UInt8] = []
        while case let step = writer.next(bytesMax: pieceBytes), step != .ended {
            if case .piece(let piece, _) = step { file += piece }
        }
        return file
    }

    /// The state as a member reads it from its disk.
    func reopened() throws -> CoordinationState {
        var decoder = StateSnapshotDecoder()
        _ = decoder.add(encoded)
        return try #require(decoder.state)
    }

    var registryKeyCount: Int { view.count(.prefix(SystemKeyspace.prefix)) }
}

func read(_ file: [UInt8], _ options: BackupFile.Options = .init()) throws(BackupFileError) -> BackupFile {
    try BackupFile(FileContents(file), options)
}
