/// Functions through which a client reports to the program's logging, metrics and tracing. See <doc:Observability>.
///
/// They must return quickly. They never receive keys, values or passwords, except where an error message of the
/// cluster contains them.
public struct ClientHooks: Sendable {
    /// Receives changes of connections and lost sessions, mostly on the client's own thread.
    public var log: (@Sendable (LogEntry) -> Void)?
    /// Receives each request when it has ended, in the task that made it.
    public var measure: (@Sendable (CallReport) -> Void)?
    /// Called before each request with its gRPC method, in the task that makes it. Returns nil for a request that is not traced.
    public var trace: (@Sendable (_ method: String) -> TraceSpan?)?

    public init() {}
}

/// An event for the program's log.
public struct LogEntry: Hashable, Sendable {
    public enum Level: Hashable, Sendable { case info, warning }

    public var level: Level
    /// The text is the same for all events of a kind.
    public var message: String
    public var fields: [String: String]
}

/// A request that has ended, with all its retries. Watches, subscriptions and lease renewals are not reported.
public struct CallReport: Sendable {
    /// The gRPC method, such as `/etcdserverpb.KV/Put`.
    public var method: String
    public var duration: Duration
    /// Nil after success.
    public var error: HoldfastError?
}

/// A span of the program's tracer for one request.
public struct TraceSpan: Sendable {
    let metadata: [String: String]
    let end: @Sendable (CallReport) -> Void

    /// - Parameters:
    ///   - metadata: sent with the request, such as `traceparent`. Fields that are not valid gRPC metadata, or are the protocol's own, are left out.
    ///   - end: called once, when the request has ended.
    public init(metadata: [String: String] = [:], end: @escaping @Sendable (CallReport) -> Void) {
        self.metadata = metadata
        self.end = end
    }

    /// An invalid field would make the member reset the stream.
    var fields: [(name: String, value: String)] {
        metadata.map { (name: $0.key.lowercased(), value: $0.value) }.filter { name, value in
            !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
                && !Self.reserved.contains(name) && !name.hasPrefix("grpc-") && !name.hasPrefix("holdfast-")
                && value.utf8.allSatisfy { (0x20..<0x7F).contains($0) } && value.first != " " && value.last != " "
        }.sorted { $0.name < $1.name }
    }

    private static let reserved: Set = [
        "te", "content-type", "content-length", "user-agent", "host", "connection", "keep-alive", "proxy-connection",
        "transfer-encoding", "upgrade", "token",
        "authorization", "hasleader",
    ]
}

extension ClientConfiguration {
    package func log(_ level: LogEntry.Level, _ message: String, _ fields: @autoclosure () -> [String: String] = [:]) {
        hooks.log?(LogEntry(level: level, message: message, fields: fields()))
    }
}
