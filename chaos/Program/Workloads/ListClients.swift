internal import Holdfast
internal import ChaosCore

/// Clients that read several lists and append to some of them in one transaction.
///
/// etcd has no append operation. So the client reads the lists from any member, and writes them back if none has changed since. This comparison also
/// validates the reads.
struct ListClients {
    /// The lists that were read, with their revisions; nil for a list that does not exist yet.
    private typealias Found = (reading: ListTransaction.Reading, modified: Revision?)

    let context: WorkloadContext

    func run() async throws { try await context.each(context.numbers, serve) }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        var plan = ListGenerator(seed: context.seed, client: number)
        try await context.takeTurns {
            let step = plan.next()
            let start = context.recorder.now
            let transaction = step.appendings.isEmpty ? await read(step, client) : await append(step, client)
            guard let transaction else { return }
            plan.learn(transaction.readings)
            context.recorder.note(number, since: start, .transacted(transaction))
        }
    }

    /// Reads all lists at the same revision. Returns nil without a response.
    private func read(_ step: ListGenerator.Step, _ client: HoldfastClient) async -> ListTransaction? {
        let outcome = try? await client.transaction {
            $0.then { for list in step.lists { $0.get(.key(Key(list))) } }
        }
        guard case .succeeded(let revision, let responses)? = outcome else { return nil }
        let readings = zip(step.lists, responses).map { list, response in
            guard case .get(let found) = response else { return Self.reading(list, nil) }
            return Self.reading(list, found.first)
        }
        return ListTransaction(readings, [], .committed(revision: revision.number))
    }

    /// Returns nil if the append was never attempted.
    private func append(_ step: ListGenerator.Step, _ client: HoldfastClient) async -> ListTransaction? {
        var found: [Found] = []
        for list in step.lists {
            guard let read = try? await client.get(Key(list), .local) else { return nil }
            found.append((Self.reading(list, read.content), read.content?.modified))
        }
        let ending: ListTransaction.Ending
        do {
            let outcome = try await client.transaction { transaction in
                for (reading, modified) in found where compares(reading.list, step) {
                    let key = Key(reading.list)
                    transaction.when(modified.map { .revision(key, equals: $0) } ?? .missing(key))
                }
                transaction.then { operations in
                    for appending in step.appendings {
                        let numbers = found.first { $0.reading.list == appending.list }?.reading.numbers ?? []
                        operations.put(Key(appending.list), Value(ListGenerator.value(numbers + [appending.number])))
                    }
                }
            }
            ending =
                switch outcome {
                case .succeeded(let revision, _): .committed(revision: revision.number)
                case .otherwise: .conflicted
                }
        } catch {
            ending =
                switch await context.recorder.fate(of: error, client) {
                case .applied: .unknown(HistoryRecorder.executed)
                case .notApplied(let reason): .failed(reason)
                case .unknown(let reason): .unknown(reason)
                }
        }
        return ListTransaction(found.map(\.reading), step.appendings, ending)
    }

    private func compares(_ list: String, _ step: ListGenerator.Step) -> Bool {
        context.options.injectedBug != .comparisons || step.appendings.contains { $0.list == list }
    }

    /// If the value is not a valid list, returns a list that no client can have written.
    private static func reading(_ list: String, _ found: KeyValue?) -> ListTransaction.Reading {
        ListTransaction.Reading(
            list: list, numbers: found.map { ListGenerator.numbers($0.value.description) ?? [-1] } ?? [])
    }
}
