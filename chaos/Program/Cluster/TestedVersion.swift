internal import LinuxSystem

/// Returns the tested version: the commit of the checkout in which the run was started, if there is one.
enum TestedVersion {
    static var text: String {
        guard let head = read(".git/HEAD") else { return "unknown" }
        let commit = head.hasPrefix("ref: ") ? read(".git/\(head.dropFirst(5))") : head
        return commit.map { "commit \($0.prefix(12)), perhaps with local changes" } ?? "a repository without commits"
    }

    private static func read(_ path: String) -> String? {
        guard let bytes = try? File.open(path, .read).readAll(bytesMax: 4_096) else { return nil }
        return String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    }
}
