internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// The disk of a second cluster goes back to an earlier copy, or only loses power, while a reader is busy.
extension Operator {
    func setBackSecondSite(within time: Duration) async throws {
        var second = try world.startSecondSite()
        second.requestTimeout = .seconds(120)
        async let faults: Void = world.injectFaults(for: time)
        // Waits until the cluster has named its history. A copy from before that would become another cluster.
        try await HoldfastClient.connected(with: second) { client in
            _ = try await client.reading(ReaderCursor()).get("any")
        }
        for round in 0..<6 {
            try await HoldfastClient.connected(with: second) { client in
                switch run.choose(below: 5) {
                case 0: try await checkFeed("round-\(round)", client)
                case 1: try await checkConsumer(of: client.topic("round-\(round)"))
                case 2: try await checkClientIDs(client, second)
                default: try await checkWatch(of: Key("round/\(round)"), client)
                }
            }
        }
        try await faults
    }

    /// Copies the disk, and returns a closure that restarts the cluster, mostly from that copy. The closure returns
    /// whether the disk was set back.
    private func planRestart() -> () -> Bool {
        let isSetBack = run.choose(below: 3) > 0
        let setBack = world.copySecondSite()
        if run.choose(below: 2) == 0 {
            world.setSecondSite(isUp: false)
            world.setSecondSite(isUp: true)
        }
        return { [world] in
            world.setSecondSite(isUp: false)
            if isSetBack { setBack() }
            world.setSecondSite(isUp: true)
            return isSetBack
        }
    }

    private func expect(
        _ reader: String, endsWith code: HoldfastError.Code, if isSetBack: Bool, _ step: () async throws -> Void
    ) async throws {
        do {
            try await step()
            if isSetBack { run.violate(.watchContents, "\(reader) skips changes of a cluster that was set back") }
        } catch let error as HoldfastError where error.code == code {
            if !isSetBack { run.violate(.goesOn, "\(reader) ends at a restart: \(error)") }
        }
    }

    private func checkWatch(of key: Key, _ client: HoldfastClient) async throws {
        try await client.put(key, "kept")
        let restart = planRestart()
        try await client.withWatch(of: .key(key)) { changes in
            try await client.put(key, "after the copy")
            for try await batch in changes where !batch.events.isEmpty { break }
            let isSetBack = restart()
            for _ in 0..<3 { try await client.put(key, "later") }
            try await expect("a watch", endsWith: .compacted, if: isSetBack) {
                for try await batch in changes where !batch.events.isEmpty { break }
            }
        }
    }

    /// The restart comes before the commit of a snapshot or of a batch, or between two watches.
    private func checkFeed(_ name: String, _ client: HoldfastClient) async throws {
        let feed = client.changeFeed(name, of: .key(Key(name)))
        try await feed.commit(feed.snapshot())
        let restart = planRestart()
        try await client.put(Key(name), "after the copy")
        func afterRestart(_ step: () async throws -> Void) async throws {
            let isSetBack = restart()
            for _ in 0..<3 { try await client.put(Key(name), "later") }
            try await expect("a feed", endsWith: .snapshotNeeded, if: isSetBack, step)
            if isSetBack, try await feed.position() != nil {
                run.violate(.watchContents, "a feed keeps its position in a cluster that was set back")
            }
        }
        guard run.choose(below: 3) > 0 else {
            let snapshot = try await feed.snapshot()
            return try await afterRestart { try await feed.commit(snapshot) }
        }
        let commitsFirst = run.choose(below: 2) == 0
        try await feed.withChanges { changes in
            for try await batch in changes {
                if commitsFirst { return try await changes.commit(batch) }
                return try await afterRestart { try await changes.commit(batch) }
            }
        }
        if commitsFirst { try await afterRestart { try await feed.withChanges { _ in } } }
    }

    /// Two clients send the same requests. The first has got its ID after the copy.
    private func checkClientIDs(_ first: HoldfastClient, _ configuration: HoldfastClient.Configuration) async throws {
        let restart = planRestart()
        try await first.put("tick", "")
        let isSetBack = restart()
        try await HoldfastClient.connected(with: configuration) { second in
            try await second.put("tick", "")
            let earlier = try await second.put("tick", "")
            do throws(HoldfastError) {
                if try await first.put("tick", "") <= earlier {
                    run.violate(
                        .watchContents, "a client gets the result of another one in a cluster that was set back")
                }
            } catch {
                // The cluster has lost the ID, and says so.
                guard error.code == .requestForgotten, isSetBack else { throw error }
            }
        }
    }

    private func checkConsumer(of topic: Topic) async throws {
        try await topic.configure()
        let restart = planRestart()
        let offset = try await topic.publish("after the copy")
        try await topic.withMessages(from: .oldest) { messages in
            for try await _ in messages { break }
            let isSetBack = restart()
            for _ in 0..<3 { try await topic.publish("later") }
            try await expect("a consumer", endsWith: .offsetGone, if: isSetBack) {
                try await topic.commit(offset + 1, of: "consumer")
            }
        }
    }
}
