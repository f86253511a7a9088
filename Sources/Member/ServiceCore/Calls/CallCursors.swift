public import Coordination
internal import HoldfastAPI

/// The cursors in a call's metadata: see ``HoldfastAPI/CursorFields``.
public struct CallCursors: Hashable, Sendable {
    public enum Field: Hashable, Sendable {
        case absent
        case malformed
        /// The caller has no cursor yet, and wants one.
        case wanted
        case given(Cursor, acceptsRestore: Bool)

        private static let none = Array(CursorFields.none.utf8)
        private static let orRestored = Array(CursorFields.orRestored.utf8)

        public init(_ text: UnsafeRawBufferPointer) {
            if let cursor = Cursor(text: text) {
                self = .given(cursor, acceptsRestore: false)
            } else if text.elementsEqual(Self.none) {
                self = .wanted
            } else if text.suffix(Self.orRestored.count).elementsEqual(Self.orRestored),
                let cursor = Cursor(text: UnsafeRawBufferPointer(rebasing: text.dropLast(Self.orRestored.count)))
            {
                self = .given(cursor, acceptsRestore: true)
            } else {
                self = .malformed
            }
        }
    }

    public var reader: Field
    public var client: Field

    public init(reader: Field = .absent, client: Field = .absent) { (self.reader, self.client) = (reader, client) }
}
