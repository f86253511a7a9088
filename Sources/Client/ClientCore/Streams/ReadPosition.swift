package import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// The cursor of one reader: that of the latest response that it has consumed.
///
/// Members check the cursor. For a server without cursors this type creates and checks one itself: it requires the same
/// cluster ID, and a revision that is not lower.
package struct ReadPosition: Hashable, Sendable {
    /// Empty before the first response.
    package private(set) var text: String
    package private(set) var revision: Int64
    /// The cluster ID in the last response; 0 if it is not known.
    private var cluster: UInt64 = 0

    package init(_ text: String = "") {
        let parts = text.split(separator: "-")
        (self.text, revision) = (text, parts.count > 2 ? Int64(parts[2]) ?? 0 : 0)
        if isOwn, parts.count > 1 { cluster = UInt64(parts[1], radix: 16) ?? 0 }
    }

    /// Whether the server has sent no cursor.
    package var isOwn: Bool { text.hasPrefix("0-") }

    /// Returns false, and changes nothing, if the response is of another history.
    ///
    /// - Parameter isCurrent: whether the header has the cluster's latest revision, as after a linearizable read.
    package mutating func take(_ response: ResponseStart, isCurrent: Bool) -> Bool {
        let header = response.header
        if response.cursor == nil {
            guard cluster == 0 || cluster == header.clusterID, !isCurrent || header.revision >= revision else {
                return false
            }
        }
        cluster = header.clusterID
        if header.revision >= max(revision, 1) {
            (text, revision) = (response.cursor ?? response.ownCursor, header.revision)
        }
        return true
    }
}

/// The cluster to which a client belongs, identified by one of its cursors.
package struct FollowedCluster: Sendable {
    /// The value of the client's metadata.
    package private(set) var field = Array(CursorFields.none.utf8)
    /// The start of the cursor, which names its history. Empty before the first response.
    private var history: Substring = ""
    /// For a server without cursors, its cluster ID.
    private var cluster: UInt64 = 0

    package init() {}

    package var isKnown: Bool { !history.isEmpty }

    /// The cursor stays the same within a history, so that connections need not send it again.
    package mutating func take(_ response: ResponseStart) {
        if let cursor = response.cursor {
            if history.isEmpty || !cursor.utf8.starts(with: history.utf8) { follow(cursor, of: 0) }
        } else if history.isEmpty || cluster != 0, response.header.clusterID != cluster, response.header.clusterID != 0
        {
            follow(response.ownCursor, of: response.header.clusterID)
        }
    }

    private mutating func follow(_ cursor: String, of cluster: UInt64) {
        (field, history, self.cluster) = (Array(cursor.utf8), cursor.prefix { $0 != "-" } + "-", cluster)
    }
}

/// The header of any response, which is its first field.
package struct ResponseStart: Sendable {
    package var header: ResponseHeader
    package var cursor: String?

    package init(_ header: ResponseHeader, cursor: String? = nil) { (self.header, self.cursor) = (header, cursor) }

    package init?(_ response: UnsafeRawBufferPointer) {
        var outer = ProtobufReader(response, limits: .response)
        guard (try? outer.nextField()) == 1, let bytes = try? outer.readSlice() else { return nil }
        self.init(ResponseHeader())
        var reader = ProtobufReader(bytes, limits: .response)
        do throws(ProtobufError) {
            while let field = try reader.nextField() {
                switch field {
                case 1: try reader.read(into: &header.clusterID)
                case 3: try reader.read(into: &header.revision)
                case 4: try reader.read(into: &header.raftTerm)
                case CursorFields.headerField: cursor = try reader.readString()
                default: try reader.skipField()
                }
            }
        } catch {
            return nil
        }
    }

    package init?(_ response: [UInt8]) {
        guard let start = response.withUnsafeBytes({ ResponseStart($0) }) else { return nil }
        self = start
    }

    /// A substitute cursor, for a server that sends none.
    fileprivate var ownCursor: String { "0-\(String(header.clusterID, radix: 16))-\(header.revision)" }
}
