public import Bytes

/// Reads a backup in pieces of any size. Any bytes result in a ``Backup`` or in a ``BackupError``.
public struct BackupReader: Sendable {
    /// The header, once it has been read.
    public private(set) var header: BackupHeader?
    private var failure: BackupError?
    /// Bytes of the header or the hash, while it is incomplete.
    private var pending: [UInt8] = []
    /// The remaining bytes of the state, and of the padding after it.
    private var stateLeft = 0
    private var paddingLeft = 0
    private var hash = SHA256()
    @Indirect private var decoder = StateSnapshotDecoder()
    /// An error in the state. It is reported only if the file is otherwise intact.
    private var stateError: BackupError?

    public init() {}

    /// Whether a file that begins with these bytes has this format.
    public static func recognizes(_ start: [UInt8]) -> Bool {
        zip(start, BackupFormat.magic).allSatisfy { $0 == $1 }
    }

    /// The ``ClusterHistory/id``. It is known before the keys are read.
    public var historyID: UInt64? { decoder.historyID }

    /// The ``ClusterHistory``. It is known before the keys are read.
    public var history: ClusterHistory? { decoder.wholeHistory }

    /// Whether the file is already rejected, whatever bytes follow.
    public var hasFailed: Bool { failure != nil }

    public mutating func add(_ bytes: [UInt8]) {
        guard failure == nil else { return }
        var rest = bytes[...]
        if header == nil { readHeader(&rest) }
        guard header != nil else { return }
        readState(&rest)
        readPadding(&rest)
        pending += rest
        if pending.count > SHA256Digest.byteCount { failure = .tooLong }
    }

    /// Returns the backup, after all its bytes have been added.
    ///
    /// - Parameter checkingHash: if false, a wrong hash alone does not reject the file.
    public func finish(checkingHash: Bool = true) throws(BackupError) -> Backup {
        if let failure { throw failure }
        guard let header else {
            throw BackupFormat.magic.starts(with: pending.prefix(BackupFormat.magic.count)) ? .cutShort : .notABackup
        }
        guard let digest = SHA256Digest(pending) else { throw .cutShort }
        if checkingHash, digest != hash.digest { throw .hashMismatch }
        if let stateError { throw stateError }
        guard let state = decoder.state else { throw .state(.malformed) }
        guard BackupHeader(state, clusterID: header.clusterID, stateBytes: header.stateBytes) == header else {
            throw .contradiction
        }
        guard state.featureLevel <= Command.featureLevel else { throw .newerFeatureLevel(state.featureLevel) }
        guard state.hasReadableRecords else { throw .state(.malformed) }
        return Backup(header: header, state: state, digest: digest)
    }

    private mutating func readHeader(_ rest: inout ArraySlice<UInt8>) {
        let part = rest.prefix(BackupFormat.headerBytes - pending.count)
        rest = rest.dropFirst(part.count)
        pending += part
        guard pending.count == BackupFormat.headerBytes else { return }
        hash.add(pending)
        do throws(BackupError) {
            let header = try BackupHeader(decoding: pending)
            stateLeft = header.stateBytes
            paddingLeft =
                BackupFormat.bodyBytes(stateBytes: stateLeft) - BackupFormat.headerBytes - stateLeft
            self.header = header
        } catch {
            failure = error
        }
        pending = []
    }

    private mutating func readState(_ rest: inout ArraySlice<UInt8>) {
        guard stateLeft > 0, !rest.isEmpty else { return }
        let part = Array(rest.prefix(stateLeft))
        rest = rest.dropFirst(part.count)
        stateLeft -= part.count
        hash.add(part)
        guard stateError == nil else { return }
        switch decoder.add(part) {
        case .needsMore: break
        case .complete(let behind): if !behind.isEmpty || stateLeft > 0 { stateError = .state(.malformed) }
        case .rejected(let failure): stateError = .state(failure)
        }
    }

    private mutating func readPadding(_ rest: inout ArraySlice<UInt8>) {
        guard stateLeft == 0, paddingLeft > 0, !rest.isEmpty else { return }
        let part = Array(rest.prefix(paddingLeft))
        rest = rest.dropFirst(part.count)
        paddingLeft -= part.count
        hash.add(part)
        if stateError == nil, part.contains(where: { $0 != 0 }) { stateError = .contradiction }
    }
}

/// A backup that was read completely.
public struct Backup: Sendable {
    public let header: BackupHeader
    @Indirect public private(set) var state: CoordinationState
    /// The SHA-256 hash at the end of the file.
    public let digest: SHA256Digest

    init(header: BackupHeader, state: CoordinationState, digest: SHA256Digest) {
        self.header = header
        self.state = state
        self.digest = digest
    }
}
