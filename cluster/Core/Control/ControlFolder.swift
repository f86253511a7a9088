internal import LinuxSystem

/// The directory for requests to the supervisor and its replies. Each request uses two files with a unique number:
///
///     request-<number>   written atomically by the client, removed by the supervisor
///     reply-<number>     written atomically by the supervisor, removed by the client
///
/// Files instead of a socket: their paths have no length limit, nothing has to listen, no signal can reach the wrong process, and
/// the supervisor polls several times per second anyway.
struct ControlFolder: ~Copyable {
    static let name = "control"
    /// The maximum number of requests handled in one poll. The others wait for the next one.
    static let requestsMax = 16

    private let directory: Directory

    init(in cluster: borrowing ClusterDirectory) throws(SystemError) {
        directory = try cluster.directory.createDirectory(Self.name)
    }

    // MARK: Client

    /// Writes a request and returns its number.
    borrowing func submit(_ request: ControlRequest) throws(SystemError) -> UInt64 {
        let number = SystemRandom.seed()
        try directory.replace("request-\(number)", with: request.encoded(), by: "new-request-\(number)")
        return number
    }

    /// Reads and removes the reply; nil while there is none.
    borrowing func takeReply(to number: UInt64) throws(SystemError) -> ControlReply? {
        guard let bytes = try take("reply-\(number)") else { return nil }
        return ControlReply(decoding: bytes) ?? ControlReply(isDone: false, text: "invalid reply from the supervisor")
    }

    /// Withdraws a request, unless the supervisor has already taken it.
    borrowing func withdraw(_ number: UInt64) throws(SystemError) { _ = try take("request-\(number)") }

    // MARK: Supervisor

    /// Reads and removes the pending requests, in the order of their numbers. `request` is nil if it cannot be parsed.
    borrowing func takeRequests() throws(SystemError) -> [(number: UInt64, request: ControlRequest?)] {
        var requests: [(UInt64, ControlRequest?)] = []
        for item in try directory.items() where requests.count < Self.requestsMax {
            guard item.name.hasPrefix("request-"), let number = UInt64(item.name.dropFirst(8)),
                let bytes = try take(item.name)
            else { continue }
            requests.append((number, ControlRequest(decoding: bytes)))
        }
        return requests
    }

    borrowing func reply(to number: UInt64, _ reply: ControlReply) throws(SystemError) {
        try directory.replace("reply-\(number)", with: reply.encoded(), by: "new-reply-\(number)")
    }

    /// Removes files that an earlier supervisor or its clients left.
    borrowing func clear() throws(SystemError) {
        for item in try directory.items() where item.kind == .file { _ = try take(item.name) }
    }

    /// Reads and removes a file; nil if it does not exist or another process has taken it.
    private borrowing func take(_ name: String) throws(SystemError) -> [UInt8]? {
        do throws(SystemError) {
            let bytes = try directory.open(name, .read).readAll(bytesMax: ControlReply.bytesMax + 1)
            try directory.remove(name)
            return bytes
        } catch {
            if error.errno == .noSuchFile { return nil }
            throw error
        }
    }
}
