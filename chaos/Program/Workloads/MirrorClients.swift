internal import Holdfast
internal import ChaosCore

/// Clients that create, change and delete objects, and clients that maintain a copy of all objects.
struct MirrorClients {
    let context: WorkloadContext

    func run() async throws {
        let numbers = 1...max(2, context.options.clients)
        async let copying: Void = context.each(numbers.filter(MirrorGenerator.isInformer)) { number, client in
            var informer = Informer(number, client, context)
            try await informer.run()
        }
        try await context.each(numbers.filter { !MirrorGenerator.isInformer($0) }, write)
        // The other clients wait until their copies contain this object.
        try await HoldfastClient.connected(to: context.endpoints) { client in
            await context.recorder.write(0, client, MirrorGenerator.endKey, "end") {
                try await client.put(Key(MirrorGenerator.endKey), "end")
            }
        }
        try await copying
    }

    private func write(_ number: Int, _ client: HoldfastClient) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for place in 1...MirrorGenerator.placesPerClient {
                group.addTask { try await write(number, place, client) }
            }
            try await group.waitForAll()
        }
    }

    private func write(_ number: Int, _ place: Int, _ client: HoldfastClient) async throws {
        var plan = MirrorGenerator(seed: context.seed, client: number, place: place)
        try await context.takeTurns(among: MirrorGenerator.placesPerClient) {
            switch plan.next() {
            case .create(let key, let value, let seconds):
                var lease: LeaseID?
                if let seconds {
                    guard let granted = try? await client.grantLease(timeToLive: .seconds(seconds)) else { return }
                    lease = granted.id
                }
                await set(key, value, .missing, lease, number, client, &plan)
            case .change(let key, let value, let since):
                await set(key, value, .revision(Revision(since)), nil, number, client, &plan)
            case .delete(let key, let since): await delete(key, since, number, client, &plan)
            }
        }
    }

    private func set(
        _ key: String, _ value: String, _ expected: Expectation, _ lease: LeaseID?, _ number: Int,
        _ client: HoldfastClient, _ plan: inout MirrorGenerator
    ) async {
        await context.recorder.write(number, client, key, value, isConditional: true) {
            switch try await client.compareAndSet(Key(key), expected: expected, to: Value(value), lease: lease) {
            case .set(let revision):
                plan.learn(key, revision.number)
                return revision
            case .otherwise(let found):
                plan.learn(key, found?.modified.number, isSurprise: true)
                return nil
            }
        }
    }

    private func delete(
        _ key: String, _ since: Int64, _ number: Int, _ client: HoldfastClient, _ plan: inout MirrorGenerator
    ) async {
        let recorder = context.recorder
        let start = recorder.now
        do {
            let outcome = try await client.transaction {
                $0.when(.revision(Key(key), equals: Revision(since)))
                $0.then { $0.delete(.key(Key(key))) }
                $0.otherwise { $0.get(.key(Key(key))) }
            }
            switch outcome {
            case .succeeded(let revision, _):
                plan.learn(key, nil)
                recorder.note(number, since: start, .deleted(key: key, since: since, revision: revision.number))
            case .otherwise(_, let responses):
                guard case .get(let found)? = responses.first else { return }
                plan.learn(key, found.first?.modified.number, isSurprise: true)
            }
        } catch {
            // A change that was certainly not applied needs no lookup.
            if case .notApplied = await recorder.fate(of: error, client) { return }
            recorder.note(number, since: start, .deleted(key: key, since: since, revision: nil))
        }
    }
}
