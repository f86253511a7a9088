internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// The disk of a second cluster goes back to an earlier copy, or only loses power, while a watch is not read.
extension Operator {
    func setBackSecondSite(within time: Duration) async throws {
        var second = try world.startSecondSite()
        second.requestTimeout = .seconds(120)
        async let faults: Void = world.injectFaults(for: time)
        // A copy from before the cluster has named its history would become another cluster.
        try await HoldfastClient.connected(with: second) { client in
            while try await client.history() == 0 { try await sleep(for: .milliseconds(100)) }
        }
        for round in 0..<4 {
            try await HoldfastClient.connected(with: second) { try await checkWatch(of: Key("round/\(round)"), $0) }
        }
        try await faults
    }

    private func checkWatch(of key: Key, _ client: HoldfastClient) async throws {
        let isSetBack = run.choose(below: 3) > 0
        try await client.put(key, "kept")
        let setBack = world.copySecondSite()
        if run.choose(below: 2) == 0 {
            world.setSecondSite(isUp: false)
            world.setSecondSite(isUp: true)
        }
        try await client.withWatch(of: .key(key)) { changes in
            try await client.put(key, "after the copy")
            for try await batch in changes where !batch.events.isEmpty { break }
            world.setSecondSite(isUp: false)
            if isSetBack { setBack() }
            world.setSecondSite(isUp: true)
            for _ in 0..<3 { try await client.put(key, "later") }
            do {
                for try await batch in changes where !batch.events.isEmpty { break }
                if isSetBack { run.violate(.watchContents, "a watch skips changes of a cluster that was set back") }
            } catch let error as HoldfastError where error.code == .compacted {
                if !isSetBack { run.violate(.goesOn, "a watch ends at a restart: \(error)") }
            }
        }
    }
}
