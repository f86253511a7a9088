public import LocalCluster

/// A history as Jepsen's checkers read it: one EDN map in each line, for the start and for the end of each operation.
///
/// Registers have the operations of Knossos's model `cas-register`, and lists those of Elle's `list-append`.
///
/// Knossos's model has one register, and accepts a read of `nil` in every state. So the registers follow each other in
/// time, each begins with a write of `:absent`, and each value names its key. `jepsen.independent` cannot split them,
/// because it needs map entries, which EDN lacks.
public struct JepsenHistory {
    private struct Call {
        var client: Int
        var start: UInt64
        var end: UInt64
        var function: String
        /// `ok`, `fail` (certainly not applied) or `info` (unknown).
        var type: String
        var request: String
        /// The value at the end, if it is not that of the request.
        var result: String?
    }

    private let calls: [Call]

    /// - Parameter key: one register, whose values are plain. Otherwise they are `[KEY VALUE]`.
    public init(_ history: History, key: String?) throws(CommandError) {
        switch (history.options.workload, key) {
        case (.register, _):
            calls = Self.calls(ofRegisters: history, key: key)
            guard key == nil || !calls.isEmpty else {
                let keys = Set(history.operations.map(\.request.key)).sorted().joined(separator: ", ")
                throw .usage("--key: the history has no such register; use one of \(keys)")
            }
        case (.append, nil): calls = history.workloadEvents.compactMap(Self.call)
        case (.append, _): throw .usage("--key requires a history of the workload register")
        default:
            throw CommandError(
                "this is a history of the workload \(history.options.workload.rawValue); only register and append can be exported"
            )
        }
    }

    /// Passes each line to `emit`, in order of time.
    public func write(_ emit: (String) -> Void) {
        var steps: [(time: UInt64, call: Int, isEnd: Bool)] = []
        for (number, call) in calls.enumerated() { steps += [(call.start, number, false), (call.end, number, true)] }
        // At equal times starts come first, which claims no order that is not certain.
        steps.sort { ($0.time, $0.isEnd ? 1 : 0, $0.call) < ($1.time, $1.isEnd ? 1 : 0, $1.call) }
        // A process has one operation at a time, and none after an unknown outcome.
        var (idle, processes, count) = ([Int: [Int]](), [Int: Int](), 0)
        for (index, step) in steps.enumerated() {
            let call = calls[step.call]
            let process = processes.removeValue(forKey: step.call) ?? idle[call.client]?.popLast() ?? count
            count = max(count, process + 1)
            if !step.isEnd {
                processes[step.call] = process
            } else if call.type != "info" {
                idle[call.client, default: []].append(process)
            }
            let (type, value) = step.isEnd ? (call.type, call.result ?? call.request) : ("invoke", call.request)
            emit(
                "{:index \(index), :time \(step.time), :type :\(type), :process \(process), :f :\(call.function), :value \(value)}"
            )
        }
    }

    // MARK: Registers

    private static let absent = ":absent"

    private static func calls(ofRegisters history: History, key: String?) -> [Call] {
        let registers = Dictionary(grouping: history.operations, by: \.request.key).filter {
            key == nil || $0.key == key
        }
        var (all, offset) = ([Call](), UInt64(0))
        for (name, operations) in registers.sorted(by: { $0.key < $1.key }) {
            func keyed(_ value: String) -> String { key == nil ? "[\(text(name)) \(value)]" : value }
            all.append(
                Call(client: 0, start: offset, end: offset, function: "write", type: "ok", request: keyed(absent)))
            let shift = offset + 1
            for var call in calls(of: operations, keyed) {
                (call.start, call.end) = (call.start &+ shift, call.end &+ shift)
                offset = max(offset, call.end &+ 1)
                all.append(call)
            }
            offset = max(offset, shift)
        }
        return all
    }

    private static func calls(of operations: [Operation], _ keyed: (String) -> String) -> [Call] {
        // A compare-and-set expects a revision that its client has seen. Each value is written once, so it stands for its revision.
        var values: [Int64: String] = [0: absent]
        var seen: Set<String> = []
        for operation in operations {
            switch operation.outcome {
            case .written(let revision): values[revision] = operation.request.value.map(text)
            case .read(let reading?, _), .rejected(let reading?, _):
                values[reading.modRevision] = text(reading.value)
                seen.insert(reading.value)
            default: break
            }
        }
        return operations.flatMap { operation -> [Call] in
            let (function, request) =
                switch operation.request {
                case .get: ("read", "nil")
                case .put(_, let value): ("write", keyed(text(value)))
                case .compareAndSet(_, let expected, let value):
                    ("cas", "[\(keyed(values[expected] ?? "\(expected)")) \(keyed(text(value)))]")
                }
            var call = Call(
                client: operation.client, start: operation.start, end: max(operation.start, operation.end),
                function: function, type: "ok", request: request)
            func read(_ reading: Reading?) -> Call {
                var read = call
                (read.function, read.request) = ("read", "nil")
                read.result = keyed(reading.map { text($0.value) } ?? absent)
                return read
            }
            switch operation.outcome {
            case .written: break
            case .read(let reading, _): call = read(reading)
            // Knossos ignores failed operations, but this response contains a value that must be current.
            case .rejected(let reading, _):
                let observed = read(reading)
                call.type = "fail"
                return [call, observed]
            case .failed: call.type = "fail"
            case .unknown:
                // Nothing depends on a write that no client has read, and each pending one doubles Knossos's search.
                guard let value = operation.request.value, seen.contains(value) else { return [] }
                call.type = "info"
            }
            return [call]
        }
    }

    // MARK: Lists

    private static func call(_ event: WorkloadEvent) -> Call? {
        guard case .transacted(let transaction) = event.kind else { return nil }
        func value(_ read: (ListTransaction.Reading) -> String) -> String {
            let steps =
                transaction.readings.map { "[:r \(text($0.list)) \(read($0))]" }
                + transaction.appendings.map { "[:append \(text($0.list)) \($0.number)]" }
            return "[\(steps.joined(separator: " "))]"
        }
        var call = Call(
            client: event.client, start: event.start, end: max(event.start, event.end), function: "txn", type: "ok",
            request: value { _ in "nil" })
        switch transaction.ending {
        case .committed: call.result = value { "[\($0.numbers.map(String.init).joined(separator: " "))]" }
        case .conflicted, .failed: call.type = "fail"
        case .unknown: call.type = transaction.appendings.isEmpty ? "fail" : "info"
        }
        return call
    }

    /// An EDN string. It has only printable ASCII, and different texts stay different.
    private static func text(_ value: String) -> String {
        "\"\(HistoryWord.encode(value).replacing("\\", with: "%5c").replacing("\"", with: "%22"))\""
    }
}
