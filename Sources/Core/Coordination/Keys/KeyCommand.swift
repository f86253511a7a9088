internal import Bytes
public import MVCC

/// A write of one key of a user that no transaction of etcd can express.
public struct KeyCommand: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        /// Adds to the decimal number in the key, which is 0 if the key is missing. The key keeps its lease.
        ///
        /// Only the limit in the direction of the amount counts, so a number outside the limits may move toward them.
        case add(Int64, within: ClosedRange<Int64>)
        /// Grants the lease, and puts the key with it. The lease has ``Lease/endsWithKeys``.
        case put([UInt8], LeaseID, TimeToLive)
    }

    /// A longer value is not read as a number.
    static let numberBytesMax = 64

    public var key: [UInt8]
    public var action: Action

    public init(_ key: [UInt8], _ action: Action) { (self.key, self.action) = (key, action) }

    func decide(in registry: RegistryView, hasTransaction: Bool) -> RegistryDecision<KeyResult> {
        guard !hasTransaction else { return .rejected(RegistryError(.limit, "this write takes no transaction")) }
        switch action {
        case .add(let amount, let limits): return add(amount, within: limits, to: registry[key])
        case .put(let value, let lease, let timeToLive):
            guard registry.leases[lease] == nil else {
                return .rejected(RegistryError(.busy, "the ID that the member chose for the lease is in use"))
            }
            guard registry[StandIn.records + key] == nil else { return .rejected(StandIn.takesNoLease) }
            return .done([.put(PutOperation(key: key, value: value, lease: lease))], .put(lease, timeToLive))
        }
    }

    private func add(_ amount: Int64, within limits: ClosedRange<Int64>, to stored: KeyValue?) -> RegistryDecision<
        KeyResult
    > {
        let digits = stored?.value ?? [UInt8(ascii: "0")]
        guard digits.count <= Self.numberBytesMax, let number = Int64(String(decoding: digits, as: UTF8.self)) else {
            return .rejected(RegistryError(.exists, "the value of the key is not a decimal number of 64 bits"))
        }
        let (sum, overflow) = number.addingReportingOverflow(amount)
        guard !overflow, Self.allows(sum, after: amount, within: limits) else {
            return .done([], .sum(number, isAdded: false))
        }
        var put = PutOperation(key: key, value: Array(String(sum).utf8))
        put.lease = stored?.lease ?? .none
        return .done([.put(put)], .sum(sum, isAdded: true))
    }

    private static func allows(_ sum: Int64, after amount: Int64, within limits: ClosedRange<Int64>) -> Bool {
        return amount < 0 ? sum >= limits.lowerBound : sum <= limits.upperBound
    }

    /// The result of an addition shows the value.
    func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        guard case .add = action else { return permitted(.writes(KeyRange(key: key))) }
        return permitted(.writes(KeyRange(key: key))) && permitted(.reads(KeyRange(key: key)))
    }
}

/// The result of a ``KeyCommand``.
public enum KeyResult: Hashable, Sendable {
    /// The number after the command. Nothing is added if the sum would leave the limits.
    case sum(Int64, isAdded: Bool)
    case put(LeaseID, TimeToLive)
}

///     key · 1 · amount · minimum · maximum
///     key · 2 · value · lease (8 bytes) · time to live in ms
extension KeyCommand {
    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(key)
        switch action {
        case .add(let amount, let limits):
            bytes.append(1)
            for number in [amount, limits.lowerBound, limits.upperBound] { bytes.append(signed: number) }
        case .put(let value, let lease, let timeToLive):
            bytes.append(2)
            bytes.appendLengthPrefixed(value)
            bytes.appendBigEndian(lease.rawValue)
            bytes.appendVarint(timeToLive.milliseconds)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        key = try reader.bytes()
        var put = PutOperation(key: key, value: [])
        switch try reader.byte() {
        case 1:
            let (amount, minimum, maximum) = (try reader.signed(), try reader.signed(), try reader.signed())
            guard minimum <= maximum else { throw CommandReader.Malformed() }
            action = .add(amount, within: minimum...maximum)
        case 2:
            (put.value, put.lease) = (try reader.bytes(), try reader.lease())
            guard put.lease != .none else { throw CommandReader.Malformed() }
            action = .put(put.value, put.lease, try reader.timeToLive())
        default: throw CommandReader.Malformed()
        }
        // The store does not validate the changes of a decision.
        guard (try? put.validate(.replicated, by: .client)) != nil else { throw CommandReader.Malformed() }
    }
}

extension KeyResult {
    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .sum(let number, let isAdded):
            bytes.append(isAdded ? 1 : 0)
            bytes.append(signed: number)
        case .put(let lease, let timeToLive):
            bytes.append(2)
            bytes.appendBigEndian(lease.rawValue)
            bytes.appendVarint(timeToLive.milliseconds)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 0: self = .sum(try reader.signed(), isAdded: false)
        case 1: self = .sum(try reader.signed(), isAdded: true)
        case 2: self = .put(try reader.lease(), try reader.timeToLive())
        default: throw CommandReader.Malformed()
        }
    }
}
