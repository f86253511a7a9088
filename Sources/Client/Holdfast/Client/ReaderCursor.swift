internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

/// The cursor of one sequence of reads. A call that runs beside an open stream needs a ``copy()``. Otherwise its
/// response would advance the cursor past responses of the stream that the reader has not consumed yet.
package final class ReaderCursor: Sendable {
    private let position: Mutex<ReadPosition>
    private let acceptsRestore: Bool

    /// - Parameters:
    ///   - text: empty for a reader that has read nothing yet.
    ///   - acceptsRestore: whether calls succeed after a restore or a takeover, as they do after a move.
    package convenience init(_ text: String = "", acceptsRestore: Bool = false) {
        self.init(position: ReadPosition(text), acceptsRestore: acceptsRestore)
    }

    /// For a stored position of 0.3.0, which has only the ID of its history.
    package convenience init(history: UInt64) {
        self.init(history == 0 ? "" : "\(String(history & 0xFFFF_FFFF, radix: 16))-0-0")
    }

    private init(position: ReadPosition, acceptsRestore: Bool) {
        self.position = Mutex(position)
        self.acceptsRestore = acceptsRestore
    }

    /// The cursor as text. It covers every response that was consumed, so store it together with their data.
    package var text: String { position.withLock { $0.text } }

    package func copy() -> ReaderCursor {
        ReaderCursor(position: position.withLock { $0 }, acceptsRestore: acceptsRestore)
    }

    package func clear() { position.withLock { $0 = ReadPosition() } }

    /// Advances to `other` if that is further. For a reader with several streams.
    func include(_ other: ReaderCursor) {
        let other = other.position.withLock { $0 }
        position.withLock { if other.revision >= $0.revision { $0 = other } }
    }

    var revision: Int64 { position.withLock { $0.revision } }

    /// Whether the client computes the cursor itself, because the server sends none, as with etcd.
    package var isOwn: Bool { position.withLock { $0.isOwn } }

    /// The value of the call's metadata.
    var field: String {
        let text = text
        return text.isEmpty ? CursorFields.none : acceptsRestore ? text + CursorFields.orRestored : text
    }

    /// - Parameter isCurrent: whether the response is that of a linearizable read.
    func take(_ response: [UInt8], of method: AnyMethod, isCurrent: Bool = false) throws(HoldfastError) {
        guard let start = ResponseStart(response), !position.withLock({ $0.take(start, isCurrent: isCurrent) }) else {
            return
        }
        var error = HoldfastError.otherHistory(.failedPrecondition)
        error.current = start.header.revision
        throw error.forReader(of: method)
    }
}

extension HoldfastClient {
    /// A copy of this client whose calls and streams all send the cursor and advance it. They fail if the cluster's
    /// history does not continue the cursor.
    package func reading(_ cursor: ReaderCursor?) -> HoldfastClient {
        var client = self
        client.reader = cursor
        return client
    }

    /// A client with a cursor, for several calls that form one read. The cursor accepts a restore, because the
    /// revisions of such a read are compacted then and it fails anyway.
    var withReader: HoldfastClient { reader == nil ? reading(ReaderCursor(acceptsRestore: true)) : self }
}
