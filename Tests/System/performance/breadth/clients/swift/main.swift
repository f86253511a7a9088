// The side of the Swift library: `swift ENDPOINTS OPERATION NAME COUNT WORKERS SECONDS`. See turns.py.

import Holdfast

let words = CommandLine.arguments
guard words.count == 7, let count = Int(words[4]), let workers = Int(words[5]), let seconds = Double(words[6]) else {
    fail("usage: ENDPOINTS OPERATION NAME COUNT WORKERS SECONDS")
}
let endpoints = words[1].split(separator: ",").map(String.init)
let job = Job(endpoints: endpoints, name: words[3], count: count, workers: workers, seconds: seconds)
do {
    try await HoldfastClient.connected(to: endpoints) { try await job.run(words[2], $0) }
} catch {
    fail("\(error)")
}
