internal import Holdfast

// `TransfersCLI send|relay ENDPOINTS ENDPOINTS`, for Tests/System/applications/relay.py. The account 3 does not exist.
let words = Array(CommandLine.arguments.dropFirst())
guard words.count == 3 else {
    throw HoldfastError(.invalidArgument, .notApplied, "usage: TransfersCLI send|relay ENDPOINTS ENDPOINTS")
}
let (sends, endpoints) = (words[0] == "send", words[1...].map { $0.split(separator: ",").map(String.init) })
try await HoldfastClient.connected(to: endpoints[0]) { [sends, endpoints] a in
    try await HoldfastClient.connected(to: endpoints[1]) { b in
        while sends {
            try? await send(
                .random(in: 1...20), from: "\(Int.random(in: 0...2))", to: "\(Int.random(in: 0...3))", a: a, b: b)
            try await Task.sleep(for: .milliseconds(1))
        }
        try await withThrowingTaskGroup(of: Void.self) { relays in
            relays.addTask { try await credit(a: a, b: b) }
            relays.addTask {
                while true {
                    do {
                        try await refund(a: a, b: b)
                    } catch let error as HoldfastError where error.code == .failedPrecondition {
                        _ = try? await b.topic("refusals").relay(to: a).reset()
                    }
                }
            }
            try await relays.next()
        }
    }
}
