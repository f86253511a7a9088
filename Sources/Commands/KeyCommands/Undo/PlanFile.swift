internal import Bytes
internal import CommandCore
internal import Holdfast
internal import LinuxSystem

/// The file with the writes that a run has planned. It exists from the first of them until all are made.
///
/// The writes can make the cluster compact the history that they come from. This file may then be the only copy of the former values.
final class PlanFile {
    private let folder: String
    /// The same for all runs of one job, so that a complete run can delete the plans of interrupted ones.
    private let stem: String
    private let name: String
    private let firstLine: [UInt8]
    private var file: File?
    private var (size, keys) = (0, 0)

    /// - Parameter job: names the cluster and the source.
    init(for job: String, _ scope: PrefixScope, seen: Revision, cursor: String, environment: [String: String]) {
        var hash = StableHash()
        for part in [Array(job.utf8), scope.prefix] { hash.add(part) }
        folder = environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/var/tmp"
        stem = "holdfast-plan-\(String(hash.value & 0xFFFF_FFFF_FFFF, radix: 16))-"
        name = "\(stem)\(String(SystemRandom.seed() & 0xFFFF_FFFF_FFFF, radix: 16)).jsonl"
        firstLine = ExportFormat.firstLine(of: .plan, prefix: scope.prefix, revision: seen.number, cursor: cursor)
    }

    func add(_ differences: [RangeDifference]) throws(CommandError) {
        guard !differences.isEmpty else { return }
        try append((keys == 0 ? firstLine : []) + differences.flatMap(ExportFormat.line(planning:)))
        keys += differences.count
    }

    /// Makes the file durable. Nil if nothing is planned.
    func finish() throws -> ExportedKeys.OpenFile? {
        guard keys > 0 else { return nil }
        try append(ExportFormat.lastLine(keys: keys))
        try file?.flush()
        try Directory.open(folder).flush()
        return try ExportedKeys.OpenFile("\(folder)/\(name)")
    }

    private func append(_ bytes: [UInt8]) throws(CommandError) {
        do throws(SystemError) {
            if file == nil { file = try Directory.create(folder).open(name, .createNew) }
            try file?.write(bytes, at: size)
            size += bytes.count
        } catch {
            throw CommandError(
                "cannot save the plan: \(error). Set TMPDIR to a folder with room.\nNothing was changed.")
        }
    }

    func delete() { try? Directory.open(folder).remove(name) }

    /// Deletes the plans of all runs of this job.
    func deleteAll() {
        guard let directory = try? Directory.open(folder) else { return }
        for item in (try? directory.items()) ?? [] where item.name.hasPrefix(stem) { try? directory.remove(item.name) }
    }

    static func delete(at path: String) {
        let slash = path.lastIndex(of: "/").map(path.index(after:)) ?? path.startIndex
        try? Directory.open(slash == path.startIndex ? "." : String(path[..<slash])).remove(String(path[slash...]))
    }
}
