internal import LinuxSystem
internal import ServerConfiguration

/// The version of Holdfast's members, which are processes of this program.
enum TestedVersion {
    static var text: String {
        let commit =
            BuildStamp.commit.map { ", commit \($0.prefix(12))" }
            ?? checkout.map { ", built in a checkout that is now at \($0.prefix(12))" }
        return "Holdfast \(ServerSettings.version)\(commit ?? "")"
    }

    /// The commit of the repository in whose `.build` the program is. The working directory may be that of another project.
    private static var checkout: String? {
        guard let program = try? Directory.open("/proc/\(ThisProcess.id)").linkTarget("exe"),
            let build = program.firstRange(of: "/.build/"),
            let head = read("\(program[..<build.lowerBound])/.git/HEAD")
        else { return nil }
        return head.hasPrefix("ref: ") ? read("\(program[..<build.lowerBound])/.git/\(head.dropFirst(5))") : head
    }

    private static func read(_ path: String) -> String? {
        guard let bytes = try? File.open(path, .read).readAll(bytesMax: 4_096) else { return nil }
        return String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    }
}
