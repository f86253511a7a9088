internal import ClientCore
internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Simulation

/// K8 for `holdfast.v1.Keys`: the response and the changes follow from the request, and from the key before the entry.
extension CallCheck {
    func checkKeyWrite(_ message: [UInt8], at moment: Int, _ history: CommittedHistory) throws {
        guard let outcome = history.moments[moment].outcome else { return }
        let written = outcome.changes.map(\.current)
        func writes(_ key: [UInt8], _ value: [UInt8], _ lease: Int64) -> Bool {
            written.count == 1 && (written[0].key, written[0].value, written[0].lease.rawValue) == (key, value, lease)
        }
        guard call.method == .keysAdd else {
            let (request, response): (PutWithTTLRequest, PutWithTTLResponse) = (
                try decode(call.message), try decode(message)
            )
            let granted = history.lease(LeaseID(response.lease), at: moment)?.milliseconds
            // A member may raise the TTL to its minimum, which is at most 2 seconds in simulations.
            let isAsked = (request.ttlMilliseconds...max(request.ttlMilliseconds, 2_000)).contains(
                response.ttlMilliseconds)
            return try require(
                writes(request.key, request.value, response.lease) && granted == response.ttlMilliseconds && isAsked,
                .k8,
                "returns \(brief(response)) for \(brief(request)), and writes \(written.map(\.text))")
        }
        let (request, response): (AddRequest, AddResponse) = (try decode(call.message), try decode(message))
        let before = history.keys[request.key, at: history.moments[moment - 1].revision]
        let number = before.map { Int64(String(decoding: $0.value, as: UTF8.self)) } ?? 0
        let sum = Int128(number ?? 0) + Int128(request.amount)
        let fits =
            request.amount < 0
            ? sum >= Int128(Int64(request.minimum) ?? .min) : sum <= Int128(Int64(request.maximum) ?? .max)
        let isRight =
            fits
            ? Int128(response.value) == sum && writes(request.key, Array("\(sum)".utf8), before?.lease.rawValue ?? 0)
            : response.value == number && written.isEmpty
        try require(
            number != nil && response.added == fits && isRight, .k8,
            "returns \(brief(response)) for \(brief(request)) after \(before.text), and writes \(written.map(\.text))")
    }
}
