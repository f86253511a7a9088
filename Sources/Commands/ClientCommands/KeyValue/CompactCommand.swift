internal import EtcdAPI
internal import Holdfast

/// `compaction`: deletes old revisions.
struct CompactCommand: ResponseCommand {
    private static let isPhysical = Flag("physical", "wait until the old revisions have been deleted")

    static let entry = CommandEntry(
        "compaction", ["REVISION"], "delete old revisions of all keys, up to a given revision",
        details:
            "Reads and watches of older revisions fail from then on. Current values do not change, and you can still read the keys as they were at REVISION.",
        flags: [isPhysical], examples: [.init("compaction 4711", "keep the history since revision 4711")]
    ) { line throws(UsageError) in
        guard let revision = Int64(line.words[0]) else {
            throw line.problem("\(UsageError.quoted(line.words[0])): use a revision, such as `get -w json` prints")
        }
        return CompactCommand(request: CompactionRequest(revision: revision, physical: try line.has(isPhysical)))
    }

    let request: CompactionRequest

    var changesData: Bool { true }

    func run(in context: CommandContext) async throws -> ExitCode {
        let response: CompactionResponse = try await context.withClient { try await $0.change(.kvCompact, request) }
        let text = "compacted revision \(request.revision)"
        if try context.showAsEtcdctl(text) { return .done }
        try context.show(response, Lines(text), table: TextTable(["compacted revision"], [["\(request.revision)"]]))
        return .done
    }
}
