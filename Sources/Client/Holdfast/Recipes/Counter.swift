internal import EtcdAPI
internal import HoldfastAPI

/// A number to which many clients can add. Get it with ``HoldfastClient/counter(_:)``.
public struct Counter: Sendable {
    let key: Key
    let client: HoldfastClient

    /// Returns the current value; 0 if nothing has been added yet.
    public func value() async throws(HoldfastError) -> Int { try Self.number(try await client.get(key).content) }

    /// Adds an amount exactly once, and returns the new value.
    ///
    /// - Parameter id: a retry with this ID changes nothing, and returns the result of the first addition.
    @discardableResult
    public func add(_ amount: Int = 1, id: RequestID? = nil) async throws(HoldfastError) -> Int {
        guard let sum = try await add(amount, within: .min ... .max, id: id) else {
            throw HoldfastError(.limit, .notApplied, "counter \(key) cannot hold the sum")
        }
        return sum
    }

    /// Adds an amount exactly once, unless the sum would leave the limits, as for stock or a quota. Returns the new value; nil if nothing was added.
    ///
    /// A counter that is outside the limits may still move toward them.
    public func add(_ amount: Int, within limits: ClosedRange<Int>, id: RequestID? = nil) async throws(HoldfastError)
        -> Int?
    {
        var request = AddRequest()
        (request.key, request.amount) = (client.absolute(key).bytes, Int64(amount))
        (request.minimum, request.maximum) = (String(limits.lowerBound), String(limits.upperBound))
        do throws(HoldfastError) {
            let response = try await client.write(.keysAdd, request, id: id)
            return response.added ? Int(response.value) : nil
        } catch var error {
            if error.code == .exists {
                (error.code, error.message) = (.failedPrecondition, "\(key) is not a counter: its value is no number")
            }
            guard error.isFromEtcd, id == nil else { throw error }
        }
        return try await addByComparing(amount, within: limits)
    }

    /// For etcd.
    private func addByComparing(_ amount: Int, within limits: ClosedRange<Int>) async throws(HoldfastError) -> Int? {
        var known = try await client.get(key).content
        while true {
            let (sum, overflow) = try Self.number(known).addingReportingOverflow(amount)
            guard !overflow, amount < 0 ? sum >= limits.lowerBound : sum <= limits.upperBound else { return nil }
            let expected = known.map { Expectation.revision($0.modified) } ?? .missing
            switch try await client.compareAndSet(key, expected: expected, to: Value("\(sum)"), lease: known?.lease) {
            case .set: return sum
            case .otherwise(let current): known = current
            }
        }
    }

    private static func number(_ keyValue: KeyValue?) throws(HoldfastError) -> Int {
        guard let keyValue else { return 0 }
        guard let number = keyValue.value.text.flatMap({ Int($0) }) else {
            throw HoldfastError(
                .failedPrecondition, .notApplied, "\(keyValue.key) is not a counter: its value is \(keyValue.value)")
        }
        return number
    }
}

extension HoldfastClient {
    /// The counter that is stored under this key, in decimal digits.
    public func counter(_ key: Key) -> Counter { Counter(key: key, client: self) }
}
