internal import EtcdAPI
internal import GRPC
internal import Observability

/// Counts the calls of each served method. Counting a call is one addition.
struct CallMetrics {
    private let methods: [AnyMethod]
    private var started: [UInt64]
    private var received: [UInt64]
    private var sent: [UInt64]
    /// By method and status code.
    private var handled: [UInt64]
    private var handling: [Histogram]
    /// Whether the calls of a method count as traffic. The duration of the others depends on their clients.
    private let isTraffic: [Bool]
    private var traffic = TrafficCounts()

    private static let codes = StatusCode.allCases.count
    /// The default buckets of Prometheus's client libraries.
    private static let bounds: [UInt64] = [
        5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000,
    ].map { $0 * 1_000_000 }

    init(_ methods: [AnyMethod]) {
        self.methods = methods
        let none = [UInt64](repeating: 0, count: methods.count)
        (started, received, sent) = (none, none, none)
        handled = Array(repeating: 0, count: methods.count * Self.codes)
        handling = Array(repeating: Histogram(bounds: Self.bounds), count: methods.count)
        isTraffic = methods.map { $0.shape == .unary && $0.effect != .login && $0.service != "holdfast.v1.Inspect" }
    }

    mutating func began(_ method: Int) { started[method] &+= 1 }

    mutating func receivedMessage(_ method: Int) { received[method] &+= 1 }

    mutating func sentMessages(_ method: Int, count: Int = 1) { sent[method] &+= UInt64(count) }

    mutating func ended(_ method: Int, _ code: StatusCode, after nanoseconds: UInt64) {
        handled[method &* Self.codes &+ code.rawValue] &+= 1
        handling[method].observe(nanoseconds)
        if isTraffic[method] { traffic.count(code, after: nanoseconds) }
    }

    /// The traffic since the last call.
    mutating func takeTraffic() -> TrafficCounts {
        defer { traffic = TrafficCounts() }
        return traffic
    }

    func write(_ text: inout MetricsText) {
        write(started, "grpc_server_started_total", "RPCs started.", &text)
        write(received, "grpc_server_msg_received_total", "RPC messages received from clients.", &text)
        write(sent, "grpc_server_msg_sent_total", "RPC messages sent to clients.", &text)
        text.begin("grpc_server_handled_total", .counter, "RPCs completed, by status code.")
        for (method, labels) in methods.map(Self.labels).enumerated() {
            for code in StatusCode.allCases {
                text.sample(
                    handled[method * Self.codes + code.rawValue], [.init("grpc_code", Self.name(of: code))] + labels)
            }
        }
        text.begin("grpc_server_handling_seconds", .histogram, "RPC duration from request to completion, in seconds.")
        // Most methods are never called, and their buckets would be half of all lines.
        for (method, labels) in methods.map(Self.labels).enumerated() where handling[method].count > 0 {
            text.sample(handling[method], labels)
        }
    }

    private func write(
        _ counts: [UInt64], _ name: StaticString, _ help: StaticString, _ text: inout MetricsText
    ) {
        text.begin(name, .counter, help)
        for (method, count) in counts.enumerated() { text.sample(count, Self.labels(of: methods[method])) }
    }

    private static func labels(of method: AnyMethod) -> [MetricsText.Label] {
        let type =
            switch method.streaming {
            case .unary: "unary"
            case .serverStreaming: "server_stream"
            case .bidirectional: "bidi_stream"
            }
        return [
            .init("grpc_method", String(method.name)), .init("grpc_service", String(method.service)),
            .init("grpc_type", type),
        ]
    }

    /// The names in Go's implementation of gRPC.
    private static func name(of code: StatusCode) -> String {
        switch code {
        case .ok: "OK"
        case .cancelled: "Canceled"
        case .unknown: "Unknown"
        case .invalidArgument: "InvalidArgument"
        case .deadlineExceeded: "DeadlineExceeded"
        case .notFound: "NotFound"
        case .alreadyExists: "AlreadyExists"
        case .permissionDenied: "PermissionDenied"
        case .resourceExhausted: "ResourceExhausted"
        case .failedPrecondition: "FailedPrecondition"
        case .aborted: "Aborted"
        case .outOfRange: "OutOfRange"
        case .unimplemented: "Unimplemented"
        case .internal: "Internal"
        case .unavailable: "Unavailable"
        case .dataLoss: "DataLoss"
        case .unauthenticated: "Unauthenticated"
        }
    }
}
