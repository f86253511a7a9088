internal import Holdfast

/// Checks that the writes to a resource are in the order of their fencing tokens.
final class FencedWrites: Sendable {
    private struct Write {
        var token: FencingToken
        var revision: Revision
    }

    /// For each resource, the last acknowledged write with the highest token.
    private let written = Guarded<[String: Write]>([:])
    /// The last token that a higher one has superseded.
    private let lost = Guarded<(resource: String, token: FencingToken)?>(nil)

    /// The caller's scope adds the token to the request.
    func write(_ resource: String, _ token: FencingToken, _ worker: Worker) async {
        let number = token.number
        guard let revision = try? await worker.client.put(Key("held/\(resource)"), Value("\(number)")) else { return }
        let other = written.change { written in
            let other = written[resource]
            if number >= other?.token.number ?? 0 { written[resource] = Write(token: token, revision: revision) }
            return other
        }
        guard let other, other.token.number != number else { return }
        if other.token.number < number { lost.change { $0 = (resource, other.token) } }
        guard (other.token.number < number) != (other.revision < revision) else { return }
        worker.host.violate(
            .fencing,
            "\(resource) was written with token \(number) in revision \(revision), and with \(other.token.number) in \(other.revision)"
        )
    }

    /// Under stress, writes like a client that has not noticed the loss of its resource. The cluster must reject that.
    func writeLate(_ worker: Worker) async throws {
        guard let stress = worker.host.stress, stress.checksTokens || stress.bug == .sendsNoTokens else { return }
        try await worker.takeTurns(every: .milliseconds(300)) {
            guard let (resource, token) = lost.value else { return }
            await withFencingTokens(stress.bug == .sendsNoTokens ? [] : [token]) {
                await write(resource, token, worker)
            }
        }
    }
}
