internal import Bytes
internal import EtcdAPI
internal import GRPC
public import LinuxSystem
internal import Protobuf
public import TLS

/// Downloads a backup from a member.
public struct BackupDownload {
    /// The user to log in as, if authentication is enabled.
    public struct User: Sendable {
        public var name: String
        public var password: String

        public init(_ name: String, password: String) { (self.name, self.password) = (name, password) }
    }

    private let address: SocketAddress
    private let tls: TLSSession?
    private let user: User?
    private let seconds: Int

    /// - Parameter seconds: the time limit for the download.
    public init(_ address: SocketAddress, tls: TLSSession? = nil, as user: User? = nil, seconds: Int) {
        self.address = address
        self.tls = tls
        self.user = user
        self.seconds = seconds
    }

    /// Saves the backup to a file. An existing file is replaced atomically, once the backup is complete and durable and its SHA-256 hash is
    /// correct. Otherwise the file is unchanged.
    public func save(to path: String) throws(CommandError) {
        let slash = path.lastIndex(of: "/")
        let parentPath = slash.map { String(path[...$0]) } ?? "."
        let name = slash.map { String(path[path.index(after: $0)...]) } ?? path
        let temporary = name + ".part"
        let parent = try CommandError.translating { () throws(SystemError) in try Directory.open(parentPath) }
        do throws(CommandError) {
            let sink = try CommandError.translating { () throws(SystemError) in
                BackupSink(try parent.open(temporary, .create))
            }
            try fetch(into: sink)
            try CommandError.translating { () throws(SystemError) in
                try parent.rename(temporary, to: name)
                try parent.flush()
            }
        } catch {
            // Ignores errors: the temporary file may not exist.
            try? parent.remove(temporary)
            throw error
        }
    }

    private func fetch(into sink: BackupSink) throws(CommandError) {
        let deadline = Deadline(after: .seconds(seconds))
        var limits = UnaryClient.Limits()
        limits.connectTimeout = .seconds(5)
        do throws(CallError) {
            let connecting = Deadline(after: limits.connectTimeout)
            var link = try ClientLink(to: address, tls: tls, limits: limits, until: connecting)
            let metadata = try logIn(on: &link, until: deadline)
            let outcome = link.perform(
                EtcdMethod.snapshot.path, SnapshotRequest().encoded(), metadata: metadata, until: deadline,
                take: { sink.take($0) })
            if case .failed(let failure) = outcome { throw failure }
        } catch {
            throw CommandError("\(address): \(error)")
        }
        try sink.finish()
    }

    /// The metadata with which calls run as the user.
    private func logIn(on link: inout ClientLink, until deadline: Deadline) throws(CallError) -> Metadata {
        var metadata = Metadata()
        guard let user else { return metadata }
        let request = AuthenticateRequest(name: user.name, password: user.password)
        switch link.perform(EtcdMethod.authenticate.path, request.encoded(), metadata: metadata, until: deadline) {
        case .failed(let failure): throw failure
        case .responded(let bytes):
            guard let response = try? AuthenticateResponse(decoding: bytes, limits: .response) else {
                throw CallError(.malformedResponse("the response to the login cannot be decoded"), reach: .unknown)
            }
            metadata.append("token", response.token, isSensitive: true)
            return metadata
        }
    }
}

/// Writes a backup that arrives in parts to a file, and verifies its hash.
final class BackupSink {
    private let file: File
    private var written = 0
    private var hash = SHA256()
    /// The last part received. The final part is the hash and is not hashed itself.
    private var piece: [UInt8] = []
    private var problem: CommandError?

    init(_ file: consuming File) { self.file = file }

    /// Processes the next encoded `SnapshotResponse`.
    func take(_ message: UnsafeRawBufferPointer) {
        guard problem == nil else { return }
        do throws(CommandError) {
            let response: SnapshotResponse
            do throws(ProtobufError) {
                response = try SnapshotResponse(decoding: message)
            } catch {
                throw CommandError("invalid response: \(error)")
            }
            hash.add(piece)
            piece = response.blob
            try CommandError.translating { () throws(SystemError) in try file.write(response.blob, at: written) }
            written += response.blob.count
        } catch {
            problem = error
        }
    }

    /// Verifies that the backup is complete and makes it durable.
    func finish() throws(CommandError) {
        if let problem { throw problem }
        guard SHA256Digest(piece) == hash.digest else {
            throw CommandError("the received backup is damaged: its SHA-256 does not match. Try again")
        }
        try CommandError.translating { () throws(SystemError) in
            try file.truncate(to: written)
            try file.flush()
        }
    }
}
