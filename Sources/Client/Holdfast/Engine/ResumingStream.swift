#if Mutations
    internal import Mutations
#endif

internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// A stream that resumes on another member when it fails.
///
/// For one reader. It waits while no member is reachable.
final class ResumingStream<Course: StreamProgress>: Sendable {
    private struct State {
        var course: Course
        var stream: (ticket: RoutedCallID, inbox: StreamInbox)?
        var failures = 0
        /// The deadline until which a member must have accepted the stream; nil once one has.
        var mustBeginBy: HoldfastClock.Instant?
        var history: StreamHistory?
        /// That of the responses before ``gap``.
        var lostHistory: StreamHistory?
        /// Whether the history has to be compared before the next response counts.
        var hasMoved = false
        /// Set if the stream began in the first moments of a cluster, before that had named its history.
        var asksForHistoryAt: HoldfastClock.Instant?
        /// It asks for a new bookmark at most once in a term.
        var askedInTerm: UInt64 = 0
        /// Ends the stream until it gets a new position.
        var gap: HoldfastError?

        mutating func takeHistoryToCheck(before header: ResponseHeader?) -> StreamHistory? {
            if let header, header.raftTerm != askedInTerm, history?.isOutdated(by: header) == true {
                (hasMoved, askedInTerm) = (true, header.raftTerm)
            }
            if let time = asksForHistoryAt, time <= .now { (hasMoved, asksForHistoryAt) = (true, nil) }
            return hasMoved ? history : nil
        }
    }

    let client: HoldfastClient
    private var runtime: ClientRuntime { client.runtime }
    private let method: AnyMethod
    private let fields: [(name: String, value: String)]
    private let state: Mutex<State>

    init(_ method: AnyMethod, _ course: Course, of client: HoldfastClient, fields: [(name: String, value: String)] = [])
    {
        self.fields = fields
        self.client = client
        self.method = method
        state = Mutex(State(course: course))
    }

    /// Opens the stream. For commands it ends with ``HoldfastError/Code/unavailable`` if no member accepts it within the request timeout.
    ///
    /// - Parameter checksHistory: whether it ends if the cluster is rebuilt. That costs a call.
    func begin(checksHistory: Bool = true) async throws(HoldfastError) {
        if checksHistory {
            let history = try await client.whenAvailable { () throws(HoldfastError) in
                try await StreamHistory(of: client)
            }
            state.withLock {
                ($0.history, $0.asksForHistoryAt) = (history, history?.hasID == false ? .now + .seconds(1) : nil)
            }
        }
        let time = try await runtime.awaitRun(within: runtime.configuration.requestTimeout)
        guard !runtime.configuration.waitsForMembers else { return open(within: .seconds(1 << 30)) }
        state.withLock { $0.mustBeginBy = .now + time }
        open(within: time)
    }

    func end() {
        guard let stream = state.withLock({ $0.stream.take() }) else { return }
        runtime.withdraw(stream.ticket)
    }

    /// Makes a reader in another task fail, unless the stream is moving to another member.
    func end(with error: HoldfastError) { state.withLock { $0.stream }?.inbox.finish(error) }

    /// Sends another message. The message is lost if the stream is moving to another member.
    func send(_ request: Course.Request) {
        guard let stream = state.withLock({ $0.stream }) else { return }
        runtime.send(request.encoded(), on: stream.ticket)
    }

    /// False for etcd, and if the history is not checked.
    var hasHistory: Bool { state.withLock { $0.history != nil } }

    /// That of the responses that the stream has delivered.
    var history: StreamHistory? { state.withLock { $0.lostHistory ?? $0.history } }

    private var uncheckedHistory: StreamHistory? { state.withLock { $0.hasMoved ? $0.history : nil } }

    /// The progress of the stream, from which it resumes.
    var course: Course { state.withLock { $0.course } }

    func changeCourse(_ change: (inout Course) -> Void) {
        state.withLock {
            change(&$0.course)
            ($0.gap, $0.lostHistory) = (nil, nil)
        }
    }

    /// Whether ``next()`` returns at once.
    var hasResponse: Bool { state.withLock { $0.stream?.inbox }?.hasMessage == true }

    /// Waits for the next response, from any member, and returns what it means.
    func next() async throws(HoldfastError) -> Course.Step {
        while true {
            guard let stream = state.withLock({ $0.stream }) else {
                throw state.withLock { $0.gap }
                    ?? HoldfastError(.cancelled, .notApplied, "the stream was closed, because its scope has ended")
            }
            do throws(HoldfastError) {
                // A subscription has no first response, and may have resumed behind messages that it has not delivered.
                if !Course.confirmsStart, let earlier = uncheckedHistory, await stream.inbox.isAcceptedAndQuiet() {
                    _ = try await history(after: earlier)
                }
                let next = try await stream.inbox.next()
                if next.mayResume { runtime.resume(stream.ticket) }
                let header = runtime.saw(next.message)
                let response = try Self.decode(next.message)
                if let earlier = state.withLock({ $0.takeHistoryToCheck(before: header) }) {
                    let now: StreamHistory
                    do throws(HoldfastError) { now = try await history(after: earlier) } catch {
                        // After a cancellation the next loop continues with this response.
                        stream.inbox.putBack(next.message)
                        throw error
                    }
                    state.withLock { ($0.history, $0.hasMoved) = (now, false) }
                    // A new bookmark does not cover the unread responses of a member that has ended: they may be lost since.
                    if let end = stream.inbox.end, end.isOutage, course.knowsPosition, !earlier.isCovered(by: now.time)
                    {
                        throw end
                    }
                }
                return state.withLock { state in
                    state.failures = 0
                    state.mustBeginBy = nil
                    state.history?.advance(to: header)
                    return state.course.take(response)
                }
            } catch {
                // A topic or an offset that no longer exists.
                if error.code == .notFound, let earlier = uncheckedHistory {
                    _ = try await history(after: earlier)
                }
                if !Course.confirmsStart, stream.inbox.wasAccepted {
                    guard course.knowsPosition else { throw error }
                    state.withLock { $0.mustBeginBy = nil }
                }
                let end = state.withLock { $0.mustBeginBy }
                #if Mutations
                    if error.code == .timedOut, hasMutation(.loginTimeoutEndsStream) { throw error }
                #endif
                // The login for a new attempt can time out, or find the disk full.
                guard error.isOutage, end.map({ HoldfastClock().now < $0 }) ?? true else { throw error }
                try await beginAgain()
            }
        }
    }

    /// Fails if the cluster has lost what the stream has delivered. Call this before you store that with the bookmark of `time`.
    func checkDelivered(before time: TimeResponse) async throws(HoldfastError) {
        guard let own = state.withLock({ $0.history }), own.hasID, !own.isCovered(by: time) else { return }
        _ = try await history(after: own)
    }

    /// Ends the stream unless the present history continues the earlier one.
    private func history(after earlier: StreamHistory) async throws(HoldfastError) -> StreamHistory {
        let now = try await earlier.present(of: client)
        guard !now.continues(earlier) else { return now }
        var error = HoldfastError.otherHistory(method == .watch ? .compacted : .offsetGone)
        if method == .watch { error.restartAt = now.revision }
        state.withLock { ($0.history, $0.lostHistory, $0.hasMoved, $0.gap) = (now, earlier, false, error) }
        end()
        throw error
    }

    /// Opens the stream again, after a pause that grows with each failure in a row.
    func beginAgain() async throws(HoldfastError) {
        let failures = state.withLock { state in
            state.failures += 1
            state.hasMoved = true
            return state.failures
        }
        end()
        let pause = min(Duration.milliseconds(10 << min(failures, 10)), .seconds(1))
        do {
            try await HoldfastClock().sleep(for: pause.randomPart(atLeast: 0.5))
        } catch {
            throw HoldfastError(.cancelled, .notApplied, "the task was cancelled")
        }
        let end = state.withLock { $0.mustBeginBy }
        open(within: end.map { HoldfastClock().now.duration(to: $0) } ?? .seconds(1 << 30))
    }

    /// Opens the stream again with a new token.
    func logInAgain() async throws(HoldfastError) {
        if let stream = state.withLock({ $0.stream }) { runtime.forgetToken(of: stream.ticket) }
        try await beginAgain()
    }

    private func open(within time: Duration) {
        let message = state.withLock { $0.course.begin().encoded() }
        var request = CallRequest(method: method, message: message, timeout: time)
        // Makes a member without a leader end the stream, instead of sending nothing.
        request.fields = [("hasleader", "true")] + fields
        request.sendsMore = Course.sendsMore
        let stream = runtime.open(request)
        state.withLock { $0.stream = stream }
    }

    private static func decode(_ message: [UInt8]) throws(HoldfastError) -> Course.Response {
        do throws(ProtobufError) {
            return try Course.Response(decoding: message, limits: .response)
        } catch {
            throw HoldfastError(.failed, .notApplied, "invalid response from the member: \(error)")
        }
    }
}
