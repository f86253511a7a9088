package import LinuxSystem
internal import Raft
internal import Replica

/// The file that marks a data directory which the other members rejected as an older copy.
///
/// The members identify a member's processes by their incarnation, which each start raises. If a supervisor started a
/// rejected directory again and again, that directory would soon have a higher incarnation than the member's real
/// directory, whose votes and entries it lacks. So the file stores the incarnation that was rejected, and later starts
/// use that one again. The directory is accepted if the others have no later process on record, for example because
/// they had only seen a copy of it that never took part. Then the file is removed.
package enum StaleDirectoryMarker {
    static let name = "outdated"

    private static let bytesMax = 64

    /// The incarnation that was rejected; nil if there is no mark, or if a release wrote it that stored no number.
    static func incarnation(in path: String) -> UInt64? {
        guard let directory = try? Directory.open(path),
            let bytes = try? directory.open(name, .read).readAll(bytesMax: bytesMax)
        else { return nil }
        return UInt64(String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace })
    }

    package static func exists(in path: String) -> Bool {
        guard let items = try? Directory.open(path).items() else { return false }
        return items.contains { $0.name == name }
    }

    /// Call this when the other members have rejected this one, before its process ends.
    package static func leave(_ incarnation: UInt64, in path: String) throws(SystemError) {
        let directory = try Directory.open(path)
        let file = try directory.open(name, .create)
        try file.truncate(to: 0)
        try file.write(Array("\(incarnation)\n".utf8), at: 0)
        try file.flush()
        try directory.flush()
    }

    package static func remove(in path: String) throws(SystemError) {
        let directory = try Directory.open(path)
        try directory.remove(name)
        try directory.flush()
    }
}
