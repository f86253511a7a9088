/// A type that can be used as a key: `String`, `Substring`, bytes, and with `HoldfastFoundation` also `Data`.
public protocol KeyConvertible {
    var asKey: Key { get }
}

/// A type that can be used as a value. With `HoldfastFoundation`, `.json(_:)` makes a value of any `Encodable`.
public protocol ValueConvertible {
    var asValue: Value { get }
}

extension Key: KeyConvertible, ValueConvertible {
    public var asKey: Key { self }
    public var asValue: Value { Value(bytes) }
}

extension Value: ValueConvertible, KeyConvertible {
    public var asValue: Value { self }
    public var asKey: Key { Key(bytes) }
}

extension String: KeyConvertible, ValueConvertible {
    public var asKey: Key { Key(self) }
    public var asValue: Value { Value(self) }
}

extension Substring: KeyConvertible, ValueConvertible {
    public var asKey: Key { Key(self) }
    public var asValue: Value { Value(self) }
}

extension [UInt8]: KeyConvertible, ValueConvertible {
    public var asKey: Key { Key(self) }
    public var asValue: Value { Value(self) }
}

// The overloads below are disfavored, so that literals keep selecting the functions that take `Key` and `Value`.

extension HoldfastClient {
    @_disfavoredOverload
    public func get(
        _ key: some KeyConvertible, at revision: Revision? = nil, _ consistency: Consistency = .linearizable
    ) async throws(HoldfastError) -> Read<KeyValue?> { try await get(key.asKey, at: revision, consistency) }

    @discardableResult @_disfavoredOverload
    public func put(
        _ key: some KeyConvertible, _ value: some ValueConvertible, lease: LeaseID? = nil, id: RequestID? = nil
    ) async throws(HoldfastError) -> Revision { try await put(key.asKey, value.asValue, lease: lease, id: id) }

    @discardableResult @_disfavoredOverload
    public func put(
        _ key: some KeyConvertible, _ value: some ValueConvertible, timeToLive: Duration, id: RequestID? = nil
    ) async throws(HoldfastError) -> Revision {
        try await put(key.asKey, value.asValue, timeToLive: timeToLive, id: id)
    }

    @discardableResult @_disfavoredOverload
    public func delete(_ key: some KeyConvertible, id: RequestID? = nil) async throws(HoldfastError) -> Read<Int> {
        try await delete(KeyRange.key(key.asKey), id: id)
    }

    @discardableResult @_disfavoredOverload
    public func compareAndSet(
        _ key: some KeyConvertible, expected: Expectation, to value: some ValueConvertible, lease: LeaseID? = nil,
        id: RequestID? = nil
    ) async throws(HoldfastError) -> CompareAndSetOutcome {
        try await compareAndSet(key.asKey, expected: expected, to: value.asValue, lease: lease, id: id)
    }

    @_disfavoredOverload public func counter(_ key: some KeyConvertible) -> Counter { counter(key.asKey) }
    @_disfavoredOverload public func barrier(_ key: some KeyConvertible) -> Barrier { barrier(key.asKey) }
    @_disfavoredOverload public func queue(_ name: some KeyConvertible) -> WorkQueue { queue(name.asKey) }
}

extension HoldfastClient {
    @discardableResult @_disfavoredOverload
    public func withLeadership<Success>(
        of election: some KeyConvertible, announcing value: some ValueConvertible, timeToLive: Duration = .seconds(10),
        lockDelay: Duration = .zero, maxHold: Duration? = nil,
        isolation: isolated (any Actor)? = #isolation, _ body: @escaping (Leadership) async throws -> Success
    ) async throws -> Success {
        try await withLeadership(
            of: election.asKey, announcing: value.asValue, timeToLive: timeToLive, lockDelay: lockDelay,
            maxHold: maxHold, body)
    }

    @discardableResult @_disfavoredOverload
    public func campaign<Success>(
        in election: some KeyConvertible, announcing value: some ValueConvertible, timeToLive: Duration = .seconds(10),
        lockDelay: Duration = .zero, maxHold: Duration? = nil,
        isolation: isolated (any Actor)? = #isolation, _ body: @escaping (Leadership) async throws -> Success
    ) async throws -> Success {
        try await campaign(
            in: election.asKey, announcing: value.asValue, timeToLive: timeToLive, lockDelay: lockDelay,
            maxHold: maxHold, body)
    }

    @_disfavoredOverload
    public func leader(of election: some KeyConvertible) async throws(HoldfastError) -> Leader? {
        try await leader(of: election.asKey)
    }

    @discardableResult @_disfavoredOverload
    public func withLeaders<Result>(
        of election: some KeyConvertible, isolation: isolated (any Actor)? = #isolation,
        _ body: (Leaders) async throws -> Result
    ) async throws -> Result { try await withLeaders(of: election.asKey, body) }

    @discardableResult @_disfavoredOverload
    public func withRegistration<Success: Sendable>(
        of key: some KeyConvertible, as value: some ValueConvertible, timeToLive: Duration = .seconds(10),
        _ body: @escaping @Sendable () async throws -> Success
    ) async throws -> Success {
        try await withRegistration(of: key.asKey, as: value.asValue, timeToLive: timeToLive, body)
    }
}

extension Session {
    @discardableResult @_disfavoredOverload
    public func withLeadership<Result>(
        of election: some KeyConvertible, announcing value: some ValueConvertible,
        isolation: isolated (any Actor)? = #isolation, _ body: (Leadership) async throws -> Result
    ) async throws -> Result { try await withLeadership(of: election.asKey, announcing: value.asValue, body) }
}

extension Leadership {
    @_disfavoredOverload
    public func announce(_ value: some ValueConvertible) async throws(HoldfastError) {
        try await announce(value.asValue)
    }
}

extension KeyRange {
    @_disfavoredOverload public static func key(_ key: some KeyConvertible) -> Self { .key(key.asKey) }
    @_disfavoredOverload public static func prefix(_ prefix: some KeyConvertible) -> Self { .prefix(prefix.asKey) }
    @_disfavoredOverload public static func from(_ key: some KeyConvertible) -> Self { .from(key.asKey) }
}

extension Transaction.Operations {
    @_disfavoredOverload
    public mutating func put(_ key: some KeyConvertible, _ value: some ValueConvertible, lease: LeaseID? = nil) {
        put(key.asKey, value.asValue, lease: lease)
    }
}

extension Topic {
    @discardableResult @_disfavoredOverload
    public func publish(_ message: some ValueConvertible, id: RequestID? = nil) async throws(HoldfastError) -> Int64 {
        try await publish([message.asValue], id: id)
    }
}

extension WorkQueue {
    @_disfavoredOverload
    public func put(_ value: some ValueConvertible) async throws(HoldfastError) { try await put(value.asValue) }
}
