internal import ClientCore
package import EtcdAPI
internal import GRPC

/// A call that a task submits to the client's thread.
package struct CallRequest: Sendable {
    package var method: AnyMethod
    package var message: [UInt8]
    var timeout: Duration
    /// Writes go to the leader, get a request ID, and depend on the sessions and fencing tokens of the task that makes them.
    package var isWrite = false
    /// Whether the write can have a request ID. Without one, it is not retried if it may have been applied.
    package var takesID = true
    /// Whether the call carries the fencing tokens of ``grants``.
    package var isFenced = false
    /// The request ID that the application has chosen, with its expiry.
    package var namedID: String?
    /// Whether executing the call twice is safe, even without a request ID.
    package var isRepeatable = true
    /// Whether more messages can follow the first one.
    package var sendsMore = false
    /// How long to wait for one member before trying another; nil for the router's default.
    package var attemptFor: Duration?
    /// Whether it goes to the leader, as most writes do anyway.
    var prefersLeader = false
    /// The lowest revision of the store from which a member may respond.
    package var minRevision: Revision?
    /// The value of a reader's cursor in the metadata.
    package var cursor: String?
    /// Additional request metadata.
    package var fields: [(name: String, value: String)] = []
    var grants: CallGrants
    /// Nil outside the simulation.
    var faults: (any CallFaults)?

    package init(method: AnyMethod, message: [UInt8], timeout: Duration, grants: CallGrants) {
        self.method = method
        self.message = message
        self.timeout = timeout
        self.grants = grants
    }
}

/// What a call depends on.
package struct CallGrants: Sendable {
    /// For the client's own calls, and for those that clean up.
    package static let none = CallGrants(sessions: [], tokens: [])

    /// The call is sent only while all of them are valid.
    let sessions: [SessionClock]
    let tokens: [FencingToken]

    package init(sessions: [SessionClock], tokens: [FencingToken]) {
        self.sessions = sessions
        self.tokens = tokens
    }

    var isAlive: Bool { sessions.allSatisfy(\.isAlive) }
}

/// The result of a call that succeeded.
package struct CallResponse: Sendable {
    package var message: [UInt8]
    package var request: RequestID?
    /// When the first attempt was sent, on the clock of sessions.
    package var sentAt: UInt64
    /// Whether it is a stored result that lacks the keys and values that the write read.
    package var isShortened = false
    /// The trailer `holdfast-fence`.
    package var fence: String?
}

typealias CallResult = Result<CallResponse, HoldfastError>
