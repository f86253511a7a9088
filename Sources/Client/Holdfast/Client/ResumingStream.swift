internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// A stream that resumes on another member when it fails.
///
/// For one reader. It waits while no member is reachable, and ends if the cluster has a history that does not continue
/// its cursor.
final class ResumingStream<Course: StreamProgress>: Sendable {
    private struct State {
        var course: Course
        var stream: (ticket: RoutedCallID, inbox: StreamInbox)?
        var failures = 0
        /// The deadline until which a member must have accepted the stream; nil once one has.
        var mustBeginBy: HoldfastClock.Instant?
    }

    let client: HoldfastClient
    /// The cursor of the responses that the stream has delivered.
    let cursor: ReaderCursor
    private var runtime: ClientRuntime { client.runtime }
    private let method: AnyMethod
    private let fields: [(name: String, value: String)]
    private let state: Mutex<State>

    init(_ method: AnyMethod, _ course: Course, of client: HoldfastClient, fields: [(name: String, value: String)] = [])
    {
        self.fields = fields
        self.client = client.reading(nil)
        cursor = client.reader ?? ReaderCursor(acceptsRestore: true)
        self.method = method
        state = Mutex(State(course: course))
    }

    /// Opens the stream. For commands it ends with ``HoldfastError/Code/unavailable`` if no member accepts it within the request timeout.
    func begin() async throws(HoldfastError) {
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

    /// The progress of the stream, from which it resumes.
    var course: Course { state.withLock { $0.course } }

    func changeCourse(_ change: (inout Course) -> Void) { state.withLock { change(&$0.course) } }

    /// Whether ``next()`` returns at once.
    var hasResponse: Bool { state.withLock { $0.stream?.inbox }?.hasMessage == true }

    /// Waits for the next response, from any member, and returns what it means.
    func next() async throws(HoldfastError) -> Course.Step {
        while true {
            guard let stream = state.withLock({ $0.stream }) else {
                throw HoldfastError(.cancelled, .notApplied, "the stream was closed, because its scope has ended")
            }
            do throws(HoldfastError) {
                let next = try await stream.inbox.next()
                if next.mayResume { runtime.resume(stream.ticket) }
                runtime.saw(next.message)
                let response = try Self.decode(next.message)
                try cursor.take(next.message, of: method)
                return state.withLock { state in
                    state.failures = 0
                    state.mustBeginBy = nil
                    return state.course.take(response)
                }
            } catch {
                if error.isOfOtherHistory { throw error }
                if !Course.confirmsStart, stream.inbox.wasAccepted {
                    guard course.knowsPosition else { throw error }
                    state.withLock { $0.mustBeginBy = nil }
                }
                let end = state.withLock { $0.mustBeginBy }
                // The login for a new attempt can time out, or find the disk full.
                guard error.isOutage, end.map({ HoldfastClock().now < $0 }) ?? true else { throw error }
                try await beginAgain()
            }
        }
    }

    /// Opens the stream again, after a pause that grows with each failure in a row.
    func beginAgain() async throws(HoldfastError) {
        let failures = state.withLock { state in
            state.failures += 1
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

    /// Opens the stream again with a new auth token.
    func logInAgain() async throws(HoldfastError) {
        if let stream = state.withLock({ $0.stream }) { runtime.forgetToken(of: stream.ticket) }
        try await beginAgain()
    }

    private func open(within time: Duration) {
        let message = state.withLock { $0.course.begin().encoded() }
        var request = CallRequest(method: method, message: message, timeout: time, grants: .current)
        // Makes a member without a leader end the stream, instead of sending nothing.
        request.fields = [("hasleader", "true")] + fields
        (request.sendsMore, request.cursor) = (Course.sendsMore, cursor.field)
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
