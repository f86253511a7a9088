internal import Bytes
internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// Assigns request IDs to writes. At the first write it gets a client ID from the cluster. Writes wait while no request ID is available.
struct RequestIDAllocator {
    enum Response {
        case numbered
        /// The server does not support request IDs: writes are sent without them.
        case unsupported
        /// The write waits, and the engine must get a client ID first.
        case mustOpen
        case waits
    }

    /// The request ID of one write.
    struct ID {
        let client: UInt64
        let number: UInt64
        let text: String
    }

    private enum State {
        case unopened
        case opening
        case open(RequestSequence)
        case unsupported
    }

    private var state = State.unopened
    private var waiting: [PendingCall] = []

    var isSupported: Bool {
        if case .unsupported = state { return false }
        return true
    }

    mutating func number(_ call: PendingCall) -> Response {
        invariant(call.id == nil, "a write keeps its request ID")
        switch state {
        case .unsupported: return .unsupported
        case .open(var numbers):
            // Drop the enum's reference to `numbers`, so that the mutation does not copy it.
            state = .opening
            let next = numbers.next()
            state = .open(numbers)
            guard let next else { break }
            call.id = ID(client: numbers.client, number: next.number, text: next.id)
            return .numbered
        case .unopened:
            state = .opening
            waiting.append(call)
            return .mustOpen
        case .opening: break
        }
        waiting.append(call)
        return .waits
    }

    /// Handles the response with the client ID. Returns the writes that waited, each with the error that prevents sending it, if any.
    mutating func opened(_ result: CallResult) -> [(PendingCall, HoldfastError?)] {
        defer { waiting = [] }
        switch result {
        case .success(let response):
            guard let opened = try? OpenResponse(decoding: response.message) else {
                state = .unopened
                let error = HoldfastError(.failed, .notApplied, "invalid response from the member")
                return waiting.map { ($0, error) }
            }
            state = .open(RequestSequence(client: opened.client, kept: opened.sequencesKept))
            return waiting.map { ($0, nil) }
        case .failure(let error) where error.code == .unsupported:
            state = .unsupported
            return waiting.map { ($0, nil) }
        case .failure(let error):
            state = .unopened
            return waiting.map { ($0, error) }
        }
    }

    mutating func settle(_ id: ID) { change(of: id) { $0.settle(id.number) } }

    mutating func giveUp(_ id: ID) { change(of: id) { $0.giveUp(id.number) } }

    /// Releases the client ID and returns it. Nil while a write has an unknown outcome, because `outcome(of:)` still needs the ID.
    mutating func close() -> UInt64? {
        guard case .open(let numbers) = state, numbers.isSettled else { return nil }
        state = .unopened
        return numbers.client
    }

    /// Drops a client ID that the cluster no longer knows. All writes in flight report that, but only the first report
    /// causes a new ID to be requested.
    mutating func forget(_ id: ID) {
        if case .open(let numbers) = state, numbers.client == id.client { state = .unopened }
    }

    /// Assigns request IDs to waiting writes, as far as the end of others has made some available.
    mutating func numberWaiting() -> [PendingCall] {
        guard case .open(var numbers) = state, !waiting.isEmpty else { return [] }
        var ready = 0
        while ready < waiting.count, let next = numbers.next() {
            waiting[ready].id = ID(client: numbers.client, number: next.number, text: next.id)
            ready += 1
        }
        state = .open(numbers)
        defer { waiting.removeFirst(ready) }
        return Array(waiting.prefix(ready))
    }

    mutating func remove(_ ticket: RoutedCallID) { waiting.removeAll { $0.ticket == ticket } }

    /// Ignores a write of an earlier client ID, because the current client ID reuses the same sequence numbers.
    private mutating func change(of id: ID, _ body: (inout RequestSequence) -> Void) {
        guard case .open(var numbers) = state, numbers.client == id.client else { return }
        state = .opening
        body(&numbers)
        state = .open(numbers)
    }
}
