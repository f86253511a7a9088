internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The HTML report of a run, and the same data in JSON for programs.
enum ReportFile {
    static let name = "report.html"
    /// The name of the JSON file next to `name`.
    static let recordName = "report.json"

    /// Fails if the directory is missing, so that no run is wasted.
    static func checkDirectory(of path: String) throws(CommandError) {
        guard let slash = path.lastIndex(of: "/") else { return }
        do throws(SystemError) { _ = try Directory.open(String(path[...slash])) } catch {
            throw .usage("cannot write the report: \(error)")
        }
    }

    /// Replaces existing files. The JSON file has the same name with the extension `json` instead of `html`.
    static func write(_ report: Report, to path: String) throws(CommandError) {
        let stem = path.hasSuffix(".html") ? String(path.dropLast(".html".count)) : path
        do throws(SystemError) {
            try replace(path, with: Array(report.html.utf8))
            try replace("\(stem).json", with: report.json)
        } catch {
            throw CommandError("\(error)")
        }
    }

    private static func replace(_ path: String, with bytes: [UInt8]) throws(SystemError) {
        let file = try File.open(path, .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
    }
}
