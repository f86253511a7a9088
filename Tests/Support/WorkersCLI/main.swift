internal import Holdfast

// `WorkersCLI queue|group NAME COUNT ENDPOINT…`: workers that do nothing, each with a client of its own, for Tests/System/performance/workers.py.
let words = Array(CommandLine.arguments.dropFirst())
guard words.count > 3, let count = Int(words[2]) else {
    throw HoldfastError(.invalidArgument, .notApplied, "usage: WorkersCLI queue|group NAME COUNT ENDPOINT…")
}
let (isQueue, name, endpoints) = (words[0] == "queue", words[1], Array(words[3...]))
try await withThrowingTaskGroup(of: Void.self) { [isQueue, name, endpoints, count] workers in
    // Each worker of a group follows the group's whole table, which is too much for a thousand in one process.
    for _ in 0..<(isQueue ? count : min(count, 100)) {
        workers.addTask {
            try await HoldfastClient.connected(to: endpoints) { client in
                // With a long TTL no renewals are counted.
                guard !isQueue else {
                    return try await client.queue(Key(name)).work(timeToLive: .seconds(3_600)) { _ in }
                }
                try await client.topic(name).consume(inGroup: name, partitions: count, timeToLive: .seconds(3_600)) {
                    _ in
                }
            }
        }
        try await Task.sleep(for: .milliseconds(5))
    }
    try await workers.next()
}
