/// The operations of clients on a store with revisions, and the final states of its members. The store is empty at the start.
public struct StoreHistory: Hashable, Sendable {
    /// In any order.
    public var operations: [StoreOperation]
    /// Shows the effects of operations with an unknown outcome. Without a log they are inferred from responses, as far as possible.
    public var log: StoreLog?
    public var finalStates: [StoreFinalState]
    /// The revision of the empty store. The first write creates the next one.
    public var initialRevision: Int64

    public init(
        operations: [StoreOperation] = [], log: StoreLog? = nil, finalStates: [StoreFinalState] = [],
        initialRevision: Int64 = 1
    ) {
        self.operations = operations
        self.log = log
        self.finalStates = finalStates
        self.initialRevision = initialRevision
    }
}

/// All keys of one member after the end of all operations.
public struct StoreFinalState: Hashable, Sendable {
    /// The member's name, for reports.
    public var name: String
    public var revision: Int64
    /// Ascending by key.
    public var keyValues: [StoreKeyValue]

    public init(name: String, revision: Int64, keyValues: [StoreKeyValue]) {
        self.name = name
        self.revision = revision
        self.keyValues = keyValues
    }
}

/// One operation of one client. A client adds it to the history when its outcome is known, or when it is clear that it will stay unknown.
public struct StoreOperation: Hashable, Sendable {
    /// Identifies the operation in violations; unique within a history.
    public var id: UInt64
    public var client: UInt64
    /// When the client sent the request. All clients use the same clock; any unit works.
    public var call: UInt64
    public var request: StoreRequest
    public var outcome: StoreOutcome

    public init(id: UInt64, client: UInt64, call: UInt64, request: StoreRequest, outcome: StoreOutcome) {
        self.id = id
        self.client = client
        self.call = call
        self.request = request
        self.outcome = outcome
    }

    /// The command, if it may write and its outcome is unknown.
    var openCommand: StoreCommand? {
        guard case .unknown = outcome, case .command(let command) = request else { return nil }
        if case .range = command { return nil }
        return command
    }
}
