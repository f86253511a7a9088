internal import ClientCore
internal import Synchronization

/// Passes the messages of a stream from the client's thread to the task that reads them.
package final class StreamInbox: Sendable {
    /// The stream pauses when more bytes than `bytesHigh` wait, and resumes at `bytesLow`.
    private static let bytesHigh = 4 << 20
    private static let bytesLow = 1 << 20

    private struct Contents {
        var messages: [[UInt8]] = []
        var head = 0
        var bytes = 0
        var isPaused = false
        var wasAccepted = false
        var end: HoldfastError?
        var reader: CheckedContinuation<Void, Never>?
    }

    private let contents = Mutex(Contents())
    private let faults: (any CallFaults)?

    init(faults: (any CallFaults)?) { self.faults = faults }

    /// Whether a member has begun its response.
    package var wasAccepted: Bool { contents.withLock { $0.wasAccepted } }

    package var hasMessage: Bool { contents.withLock { $0.head < $0.messages.count } }

    /// The error that follows the messages, once it is known.
    var end: HoldfastError? { contents.withLock { $0.end } }

    func accept() {
        let reader = contents.withLock { contents in
            contents.wasAccepted = true
            return contents.reader.take()
        }
        reader?.resume()
    }

    /// Waits until a member has begun its response. Returns whether nothing has followed so far.
    func isAcceptedAndQuiet() async -> Bool {
        await change(orAcceptance: true)
        return wasAccepted && !hasMessage && end == nil
    }

    /// Adds a message. Returns whether the stream must pause.
    func put(_ message: [UInt8]) -> Bool {
        let (reader, mustPause) = contents.withLock { contents in
            contents.messages.append(message)
            contents.bytes += message.count
            let mustPause = !contents.isPaused && contents.bytes > Self.bytesHigh
            if mustPause { contents.isPaused = true }
            return (contents.reader.take(), mustPause)
        }
        reader?.resume()
        return mustPause
    }

    /// Returns a message to the front of the inbox.
    func putBack(_ message: [UInt8]) {
        contents.withLock { contents in
            contents.messages.insert(message, at: contents.head)
            contents.bytes += message.count
        }
    }

    /// Ends the stream with this error, after the messages that are already in the inbox.
    package func finish(_ end: HoldfastError) {
        let reader = contents.withLock { contents in
            if contents.end == nil { contents.end = end }
            return contents.reader.take()
        }
        reader?.resume()
    }

    /// Returns the next message, and whether a paused stream can resume. After the last message, throws the error that ended the stream.
    package func next() async throws(HoldfastError) -> (message: [UInt8], mayResume: Bool) {
        while true {
            if let next = try takeNext() {
                await faults?.wait(at: .response(next.message))
                return next
            }
            await change()
        }
    }

    /// Waits until there is a message or the end.
    private func change(orAcceptance: Bool = false) async {
        await withTaskCancellationHandler {
            await suspend(untilAccepted: orAcceptance)
        } onCancel: {
            finish(HoldfastError(.cancelled, .notApplied, "the task was cancelled"))
        }
    }

    private func suspend(untilAccepted: Bool) async {
        await withCheckedContinuation { continuation in
            let ready =
                contents.withLock { contents in
                    guard contents.head == contents.messages.count, contents.end == nil,
                        !(untilAccepted && contents.wasAccepted)
                    else { return continuation }
                    // There should be only one reader. If there are two, the first one wakes up and checks again.
                    let other = contents.reader
                    contents.reader = continuation
                    return other
                } as CheckedContinuation<Void, Never>?
            ready?.resume()
        }
    }

    private func takeNext() throws(HoldfastError) -> (message: [UInt8], mayResume: Bool)? {
        let taken: Result<(message: [UInt8], mayResume: Bool)?, HoldfastError> = contents.withLock { contents in
            guard contents.head < contents.messages.count else {
                return contents.end.map { .failure($0) } ?? .success(nil)
            }
            var message: [UInt8] = []
            swap(&message, &contents.messages[contents.head])
            contents.head += 1
            if contents.head == contents.messages.count {
                contents.messages.removeAll(keepingCapacity: true)
                contents.head = 0
            }
            contents.bytes -= message.count
            let mayResume = contents.isPaused && contents.bytes <= Self.bytesLow
            if mayResume { contents.isPaused = false }
            return .success((message, mayResume))
        }
        return try taken.get()
    }
}
