internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica

/// Checks the cursors of a call, and adds cursors to its responses.
extension ServiceHost {
    /// The call is deferred if only a linearizable read can decide: this member may be behind.
    @inline(never)
    func admitCursors(of call: Call, _ method: Int, hasRead: Bool) throws(RequestError) -> Entrance {
        let cursors = call.cursors
        // Most calls have only the cursor of a client of this history.
        if case .absent = cursors.reader, case .given(let own, _) = cursors.client, own.belongs(to: flags.history) {
            return .admitted
        }
        guard cursors.reader != .malformed, cursors.client != .malformed else {
            throw RequestError(
                .invalidArgument,
                "holdfast: \(CursorFields.reader) and \(CursorFields.client) must each be given once, with the cursor of an earlier response or \(CursorFields.none)"
            )
        }
        guard let error = rejection(of: cursors) else {
            return services.rules[method].hasHeader ? .withCursors : .admitted
        }
        guard hasRead else { return .deferred }
        throw flags.history == 0 ? Self.historyIsUnnamed : error
    }

    private static let historyIsUnnamed = RequestError(.unavailable, "holdfast: this cluster is starting; retry later")

    private func rejection(of cursors: CallCursors) -> RequestError? {
        if case .given(let own, _) = cursors.client, !node.state.succeeds(own, clusterID: clusterID) {
            // A migration target may later become the successor of the cursor's history.
            if isMigrating { return .closedForMigration }
            return RequestError(
                .failedPrecondition,
                "holdfast: this cluster was rebuilt, or is another one than this client has used: correct the endpoints, or start the client again to use this one",
                .otherCluster)
        }
        if cursors.reader != .absent, flags.history == 0 { return Self.historyIsUnnamed }
        guard case .given(let cursor, let acceptsRestore) = cursors.reader else { return nil }
        switch node.state.continuity(of: cursor, clusterID: clusterID) {
        case .continues: return nil
        case .restored: return acceptsRestore ? nil : rejection("RESTORED", .restored, CursorFields.restoredMessage)
        case .diverged: return rejection("DIVERGED", .otherHistory, CursorFields.divergedMessage)
        }
    }

    private func rejection(_ name: String, _ errorClass: ErrorClass, _ text: String) -> RequestError {
        var error = RequestError(.failedPrecondition, "holdfast: \(name): \(text)", errorClass)
        error.reasons = [.init(code: name, current: node.state.revision.number, part: 0)]
        return error
    }

    /// The most that a cursor adds to a response.
    static let cursorBytesMax = Cursor.textBytesMax + 3

    /// Adds the cursor of its revision to the header of the response that begins at `start`.
    ///
    /// The header is the first field. It has at most 44 bytes, so its length takes one byte with the cursor too.
    func addCursor(to bytes: inout [UInt8], at start: Int) {
        guard bytes.count >= start + 2, bytes[start] == 1 << 3 | 2 else { return }
        let end = start + 2 + Int(bytes[start + 1])
        let header = bytes[(start + 2)..<end].withUnsafeBytes { try? ResponseHeader(decoding: $0) }
        // Some methods report no revision.
        let revision = header.flatMap { $0.revision > 0 ? Revision($0.revision) : nil } ?? node.state.revision
        if lastCursor.history != flags.history || lastCursor.revision != revision {
            lastCursor.field.removeAll(keepingCapacity: true)
            if let cursor = node.state.history.cursor(at: revision) {
                lastCursor.field.appendMessage(CursorFields.headerField) { cursor.appendText(to: &$0) }
            }
            (lastCursor.history, lastCursor.revision) = (flags.history, revision)
        }
        bytes[start + 1] += UInt8(lastCursor.field.count)
        bytes.insert(contentsOf: lastCursor.field, at: end)
    }
}

/// A stream whose messages get cursors.
struct StreamWithCursors: ResponseStream {
    var responses: any ResponseStream
    unowned let member: ServiceHost

    var isFinished: Bool { responses.isFinished }
    var idleReason: StreamIdleReason { responses.idleReason }
    var keepsState: Bool { responses.keepsState }

    mutating func next() -> [UInt8]? {
        guard var message = responses.next() else { return nil }
        member.addCursor(to: &message, at: 0)
        return message
    }
}
