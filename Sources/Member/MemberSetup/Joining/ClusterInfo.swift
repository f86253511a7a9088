internal import Bytes
package import Raft

/// A member's response to information requests on its peer port. A joining member finds itself in it by its peer URLs,
/// and a member whose log is behind finds the current addresses of the others.
///
///     cluster 8 · commit index 8 · count of started members · their IDs · configuration        big-endian, counts and IDs as varints
package struct ClusterInfo: Hashable {
    var clusterID: UInt64
    /// The commit index that the responding member knows. Of two responses, the one with the higher index is newer.
    package var commitIndex: LogIndex
    /// The members, as committed at that index.
    package var configuration: Configuration
    /// The members with a recorded data directory, which cannot be started with another one. Ascending.
    var started: [MemberID]

    package var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(clusterID)
        bytes.appendBigEndian(commitIndex.position)
        bytes.appendVarint(UInt64(started.count))
        for member in started { bytes.appendVarint(member.rawValue) }
        return bytes + configuration.encoded
    }

    package init(clusterID: UInt64, commitIndex: LogIndex, configuration: Configuration, started: [MemberID]) {
        self.clusterID = clusterID
        self.commitIndex = commitIndex
        self.configuration = configuration
        self.started = started
    }

    init?(decoding bytes: [UInt8]) {
        let decoded: ClusterInfo? = bytes.withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            guard let cluster = cursor.readBigEndian(UInt64.self),
                let commit = cursor.readBigEndian(UInt64.self), let count = cursor.readVarint(),
                count <= UInt64(Configuration.membersMax)
            else { return nil }
            var started: [MemberID] = []
            for _ in 0..<count {
                guard let member = cursor.readVarint() else { return nil }
                started.append(MemberID(member))
            }
            guard let configuration = Configuration(from: &cursor), cursor.isAtEnd else { return nil }
            return ClusterInfo(
                clusterID: cluster, commitIndex: LogIndex(commit), configuration: configuration, started: started)
        }
        guard let decoded else { return nil }
        self = decoded
    }
}
