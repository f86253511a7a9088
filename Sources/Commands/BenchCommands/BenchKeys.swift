internal import Determinism
internal import Holdfast

/// The keys and the value that a benchmark writes. They have a unique prefix, so that they can be deleted afterwards.
struct BenchKeys: Sendable {
    let prefix: Key
    let topic: String
    let value: Value
    private let run: String
    private let count: Int
    private let length: Int

    init(_ plan: BenchPlan) {
        run = String(UInt32.random(in: .min ... .max), radix: 36)
        prefix = plan.prefix.map { Key($0) } ?? Key("holdfast-bench/\(run)/")
        topic = "holdfast-bench/\(run)"
        // Random bytes, so that compression cannot distort the result.
        value = Value((0..<plan.valueSize).map { _ in .random(in: .min ... .max) })
        (count, length) = (plan.keys, plan.keySize)
    }

    /// The system's generator would cost a system call for each key.
    func any(_ random: inout SplitMix64) -> Key { self[random.draw(below: count)] }

    /// A key that only this worker uses.
    func own(_ worker: Int) -> Key { self[worker] }

    /// A name that no worker of any benchmark has claimed before.
    func name(_ number: Int, of worker: Int) -> String { "\(run)-\(worker)-\(number)" }

    /// A key padded with zeros to the requested length. It is never truncated, so it is longer if the length is too small.
    subscript(number: Int) -> Key {
        let digits = String(number).utf8
        var bytes: [UInt8] = []
        bytes.reserveCapacity(max(length, prefix.bytes.count + digits.count))
        bytes += prefix.bytes
        bytes += repeatElement(UInt8(ascii: "0"), count: max(0, length - bytes.count - digits.count))
        bytes += digits
        return Key(bytes)
    }

    /// Creates all keys, in batches.
    func make(_ client: HoldfastClient) async throws {
        let step = 100
        for first in stride(from: 0, to: count, by: step) {
            _ = try await client.transaction {
                $0.then { for number in first..<min(first + step, count) { $0.put(self[number], value) } }
            }
        }
    }
}
