// Names of earlier releases. Programs that use them still compile, with a warning.

extension HoldfastClient.Configuration {
    @available(*, deprecated, renamed: "TLSSettings")
    public typealias Security = TLSSettings

    @available(*, deprecated, renamed: "tls")
    public var security: TLSSettings {
        get { tls }
        set { tls = newValue }
    }

    @available(*, deprecated, renamed: "usesIdempotentWrites")
    public var writesOnce: Bool {
        get { usesIdempotentWrites }
        set { usesIdempotentWrites = newValue }
    }
}

extension HoldfastClient.Configuration.TLSSettings {
    @available(*, deprecated, renamed: "trustedCAFile")
    public var authoritiesFile: String? {
        get { trustedCAFile }
        set { trustedCAFile = newValue }
    }

    @available(*, deprecated, renamed: "skipsCertificateVerification")
    public var believesAnybody: Bool {
        get { skipsCertificateVerification }
        set { skipsCertificateVerification = newValue }
    }
}

@available(*, deprecated, renamed: "withFencingTokens(_:isolation:_:)")
public func withReliance<Result>(
    on tokens: [FencingToken], isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
) async rethrows -> Result {
    try await withFencingTokens(tokens, isolation: isolation, body)
}

@available(*, deprecated, renamed: "WatchEvent")
public typealias Change = WatchEvent
@available(*, deprecated, renamed: "WatchEventBatch")
public typealias ChangeBatch = WatchEventBatch
@available(*, deprecated, renamed: "WatchEvents")
public typealias Changes = WatchEvents

extension WatchEventBatch {
    @available(*, deprecated, renamed: "events")
    public var changes: [WatchEvent] {
        get { events }
        set { events = newValue }
    }
}

extension HoldfastClient {
    @available(*, deprecated, renamed: "withWatch(of:after:withPrevious:isolation:_:)")
    @discardableResult
    public func withChanges<Result>(
        of range: KeyRange, after revision: Revision? = nil, withPrevious: Bool = false,
        isolation: isolated (any Actor)? = #isolation, _ body: (WatchEvents) async throws -> Result
    ) async throws -> Result {
        try await withWatch(of: range, after: revision, withPrevious: withPrevious, isolation: isolation, body)
    }

    @available(*, deprecated, renamed: "withListAndWatch(of:isolation:_:)")
    @discardableResult
    public func withSnapshotAndChanges<Result>(
        of range: KeyRange, isolation: isolated (any Actor)? = #isolation,
        _ body: (Read<[KeyValue]>, WatchEvents) async throws -> Result
    ) async throws -> Result {
        try await withListAndWatch(of: range, isolation: isolation, body)
    }
}

extension Session {
    @available(*, deprecated, renamed: "withDoubleBarrier(count:at:isolation:_:)")
    @discardableResult
    public func meet<Result>(
        _ count: Int, at name: Key, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        try await withDoubleBarrier(count: count, at: name, isolation: isolation, body)
    }

    @available(*, deprecated, renamed: "withPartitions(of:as:_:)")
    public func workOnPartitions(
        of group: PartitionGroup, as member: PartitionMember,
        _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        try await withPartitions(of: group, as: member, work)
    }
}

extension Barrier {
    @available(*, deprecated, renamed: "waitUntilOpen()")
    public func pass() async throws { try await waitUntilOpen() }
}

extension LockMode {
    @available(*, deprecated, renamed: "semaphore(permits:)")
    public static func permit(of count: Int) -> LockMode { .semaphore(permits: count) }
}

@available(*, deprecated, renamed: "PartitionMember")
public typealias PartitionOwner = PartitionMember
@available(*, deprecated, renamed: "PartitionAssignment")
public typealias PartitionPlace = PartitionAssignment

extension PartitionAssignment {
    @available(*, deprecated, renamed: "init(owner:epoch:nextOwner:isBeingRevoked:)")
    public init(owner: String?, epoch: Int64 = 0, next: String?, isRecalled: Bool = false) {
        self.init(owner: owner, epoch: epoch, nextOwner: next, isBeingRevoked: isRecalled)
    }

    @available(*, deprecated, renamed: "init(owner:epoch:nextOwner:isBeingRevoked:)")
    public init(owner: String?, epoch: Int64 = 0, isRecalled: Bool) {
        self.init(owner: owner, epoch: epoch, isBeingRevoked: isRecalled)
    }

    @available(*, deprecated, renamed: "nextOwner")
    public var next: String? {
        get { nextOwner }
        set { nextOwner = newValue }
    }

    @available(*, deprecated, renamed: "isBeingRevoked")
    public var isRecalled: Bool {
        get { isBeingRevoked }
        set { isBeingRevoked = newValue }
    }
}

extension Users {
    @available(*, deprecated, renamed: "grantPermission(_:on:to:)")
    public func permit(_ access: Access, to range: KeyRange, for role: String) async throws(HoldfastError) {
        try await grantPermission(access, on: range, to: role)
    }

    @available(*, deprecated, renamed: "revokePermission(on:from:)")
    public func forbid(_ range: KeyRange, for role: String) async throws(HoldfastError) {
        try await revokePermission(on: range, from: role)
    }

    @available(*, deprecated, renamed: "enableAuthentication()")
    public func requireLogin() async throws(HoldfastError) { try await enableAuthentication() }

    @available(*, deprecated, renamed: "disableAuthentication()")
    public func requireNoLogin() async throws(HoldfastError) { try await disableAuthentication() }
}

extension TopicStatus {
    @available(*, deprecated, renamed: "firstOffset")
    public var first: Int64 {
        get { firstOffset }
        set { firstOffset = newValue }
    }

    @available(*, deprecated, renamed: "nextOffset")
    public var next: Int64 {
        get { nextOffset }
        set { nextOffset = newValue }
    }
}

extension HoldfastError.Code {
    @available(*, deprecated, renamed: "failedPrecondition")
    public static var refused: Self { .failedPrecondition }
    @available(*, deprecated, renamed: "invalidArgument")
    public static var invalid: Self { .invalidArgument }
    @available(*, deprecated, renamed: "permissionDenied")
    public static var denied: Self { .permissionDenied }
    @available(*, deprecated, renamed: "resourceExhausted")
    public static var exhausted: Self { .resourceExhausted }
    @available(*, deprecated, renamed: "notFound")
    public static var missing: Self { .notFound }
}
