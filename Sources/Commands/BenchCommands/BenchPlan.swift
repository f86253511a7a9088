internal import CommandCore

/// The size of a benchmark: operations, clients, keys and values.
struct BenchPlan: Hashable, Sendable {
    enum End: Hashable, Sendable {
        case after(operations: Int)
        case at(Duration)
    }

    private static let clients = Flag(
        "clients", .number(in: 1...100_000), "number of concurrent operations (default: 10)")
    private static let connections = Flag(
        "connections", .number(in: 1...1_000), "number of connections to each member (default: 1)")
    private static let total = Flag("total", .number(in: 1...Int.max), "end after N operations, instead of --time")
    private static let time = Flag("time", .duration, "duration of the measurement (default: 10s)")
    private static let rate = Flag(
        "rate", .number(in: 1...10_000_000),
        "operations per second (default: as many as possible); the latency of an operation then counts from its scheduled start"
    )
    private static let keys = Flag("keys", .number(in: 1...10_000_000), "number of different keys (default: 1000)")
    private static let keySize = Flag("key-size", .number("BYTES", in: 1...65_536), "length of keys (default: 64)")
    private static let valueSize = Flag(
        "value-size", .number("BYTES", in: 0...16_777_216), "length of values (default: 256)")
    private static let json = Flag("json", "same as -w json")

    static let flags: [any FlagDescription] = [
        clients, connections, total, time, rate, keys, keySize, valueSize, json,
    ]

    var workload: Workload
    var clients = 10
    var connections = 1
    var end = End.at(.seconds(10))
    var rate: Int?
    var keys = 1_000
    var keySize = 64
    var valueSize = 256
    var isJSON = false
    /// The prefix of all keys; nil for a unique one.
    var prefix: String?
    /// The number of failures after which no further operation is started.
    var failuresMax = Int.max

    init(_ workload: Workload) { self.workload = workload }

    init(_ workload: Workload, _ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.total, Self.time])
        self.workload = workload
        clients = try line.value(of: Self.clients) ?? clients
        connections = min(try line.value(of: Self.connections) ?? connections, clients)
        if let total = try line.value(of: Self.total) { end = .after(operations: total) }
        if let time = try line.value(of: Self.time) { end = .at(time) }
        rate = try line.value(of: Self.rate)
        keys = try line.value(of: Self.keys) ?? keys
        keySize = try line.value(of: Self.keySize) ?? keySize
        valueSize = try line.value(of: Self.valueSize) ?? valueSize
        isJSON = try line.has(Self.json)
    }
}
