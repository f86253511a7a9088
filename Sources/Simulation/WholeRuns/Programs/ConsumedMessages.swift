internal import Holdfast
internal import Workloads

/// The messages for `topic consume`. No program may get one before a program has succeeded with each earlier one: in a group, with the same key.
struct ConsumedMessages: Sendable {
    private let host: WorkloadHost
    private let isGroup: Bool
    /// The offsets of the acknowledged messages, which are a key and a number.
    private let offsets = Guarded<[String: Int64]>([:])
    private let runs = Guarded<[(messages: [String], program: SimulatedProgram)]>([])

    init(_ host: WorkloadHost) { (self.host, isGroup) = (host, host.choose(below: 2) == 0) }

    var flags: [String] { isGroup ? ["--group", "--partitions=3", "--key-field=1"] : [] }

    func publish(_ worker: Worker) async throws {
        let messages = (0...worker.draw(below: 5)).map { _ in
            "key\(worker.draw(below: 4)) \(worker.draw(below: 1 << 40))"
        }
        let first = try await worker.client.topic(ProgramWorkload.name).publish(messages.map { Value($0) })
        offsets.change { for (place, message) in messages.enumerated() { $0[message] = first + Int64(place) } }
    }

    func check(_ input: [UInt8], of program: SimulatedProgram) {
        let messages = String(decoding: input, as: UTF8.self).split(separator: "\n").map(String.init)
        var done = Set(runs.value.filter { $0.program.record.value.doneAt != nil }.flatMap(\.messages))
        runs.change { $0.append((messages, program)) }
        for message in messages {
            let (own, key) = (offsets.value[message] ?? 0, isGroup ? message.prefix { $0 != " " } : "")
            let skipped = offsets.value.filter { $0.value < own && $0.key.hasPrefix(key) && !done.contains($0.key) }
            if let offset = skipped.values.min() {
                host.violate(
                    .messageOrder, "a program gets offset \(own), and none has succeeded with offset \(offset)")
            }
            done.insert(message)
        }
    }
}
