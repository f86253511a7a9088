internal import Holdfast

/// Knows which bodies are inside a resource, and until when their sessions are certainly valid.
final class Occupancy: Sendable {
    private struct Entry {
        var resource: String
        var isExclusive: Bool
        var sureUntil: Duration
    }

    private let entries = Guarded<[Int: Entry]>([:])
    private let lastEntry = Guarded(0)

    /// For each body that is certainly inside, whether it excludes others.
    private func inside(_ resource: String, at time: Duration) -> [Bool] {
        entries.value.values.filter { $0.resource == resource && $0.sureUntil > time }.map(\.isExclusive)
    }

    /// Stays inside for a moment.
    ///
    /// - Parameter permits: how many may be inside.
    func occupy(_ resources: [String], permits: Int, in session: Session, _ worker: Worker) async throws {
        // The clock of this machine may be two percent fast.
        let sureUntil = worker.host.now + session.remaining * 0.97
        let numbers = resources.map { _ in lastEntry.next() }
        defer { entries.change { for number in numbers { $0[number] = nil } } }
        for (number, resource) in zip(numbers, resources) {
            entries.change { $0[number] = Entry(resource: resource, isExclusive: permits == 1, sureUntil: sureUntil) }
            let all = inside(resource, at: worker.host.now)
            if all.count > (all.contains(true) ? 1 : permits) {
                worker.host.violate(.oneHolder, "\(resource) has \(all.count) holders")
            }
            worker.host.log("is in \(resource)")
        }
        try await worker.pause(upTo: .milliseconds(600))
    }
}
