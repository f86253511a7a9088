internal import Bytes
package import CommandCore
internal import Holdfast
internal import LinuxSystem

/// `export`: writes the keys of a prefix to a file.
package struct ExportCommand: ClientCommand {
    package static let entry = CommandEntry(
        "export", ["PREFIX", "FILE"], "write the keys of a prefix to a file, for `import`",
        details: """
            The keys are those of one revision, while clients continue. FILE has a JSON object in each line. Only its owner can read it.
            An existing FILE is replaced only if it is an earlier export of this prefix and cluster, and only by a complete export.
            Keys with a lease are left out. So are the keys below holdfast/, unless the prefix begins with that.
            """,
        examples: [.init("export config/ config.jsonl", "save the configuration before a change")]
    ) { line throws(UsageError) in ExportCommand(scope: try PrefixScope(line), path: line.words[1]) }

    let scope: PrefixScope
    let path: String

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let summary = try await context.interruption.cancelling {
            try await context.withClient { client in try await export(from: client, context) }
        }
        try context.write(Lines(summary))
        return .done
    }

    private func export(from client: HoldfastClient, _ context: CommandContext) async throws -> String {
        let cursor = ReaderCursor()
        let client = client.reading(cursor)
        let revision = try await client.currentRevision(readableIn: scope.range)
        var source = ClusterRange(scope.ranges, at: revision, of: client)
        var (keys, leased) = (0, 0)
        defer { context.showProgress("") }
        try await replaceFile(client) { append in
            try append(ExportFormat.firstLine(prefix: scope.prefix, revision: revision.number, cursor: cursor.text))
            while let page = try await source.nextPage() {
                let kept = page.filter { $0.lease == 0 }
                try append(kept.flatMap(ExportFormat.line))
                (keys, leased) = (keys + kept.count, leased + page.count - kept.count)
                context.showProgress("\(keys) keys")
            }
            try append(ExportFormat.lastLine(keys: keys))
        }
        return "exported \(keys) keys of revision \(revision) to \(path)"
            + (leased > 0 ? ", and left out \(leased) with a lease" : "")
    }

    /// Whether the file is empty, or has keys of this prefix from a revision that has led to the cluster's.
    private func isEarlierExport(of client: HoldfastClient) async throws -> Bool {
        let start = try File.open(path, .read).read(1 << 20, at: 0)
        guard let end = start.firstIndex(of: UInt8(ascii: "\n")) else { return start.isEmpty }
        var parser = ExportParser()
        _ = try? parser.add(Array(start[...end]))
        guard parser.scope?.prefix == scope.prefix, parser.seen == nil else { return false }
        return try await client.continuing(parser.cursor, in: scope) != nil
    }

    /// After an error the file is unchanged.
    private func replaceFile(
        _ client: HoldfastClient, _ write: (_ append: ([UInt8]) throws -> Void) async throws -> Void
    ) async throws {
        let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")).map(path.utf8.index(after:)) ?? path.startIndex
        let (folder, name) = (
            String(decoding: path.utf8[..<slash], as: UTF8.self), String(decoding: path.utf8[slash...], as: UTF8.self)
        )
        let parent = try Directory.open(folder.isEmpty ? "." : folder)
        let existing = try parent.items().first { $0.name == name }
        guard !["", ".", ".."].contains(name), existing?.kind ?? .file == .file else {
            throw CommandError("\(path.printable) is a directory, link, pipe or device. Name a regular file.")
        }
        if existing != nil, try await !isEarlierExport(of: client) {
            throw CommandError(
                "\(path.printable) is not an earlier export of this prefix and cluster, or is from before a restore. It may be the only copy of its data, so it was not replaced. Move it away, or name another file."
            )
        }
        let temporary = "holdfast-export.\(String(SystemRandom.seed(), radix: 16)).part"
        do {
            let file = try parent.open(temporary, .createNew)
            var size = 0
            try await write { bytes in
                try file.write(bytes, at: size)
                size += bytes.count
            }
            try file.flush()
            try parent.rename(temporary, to: name)
        } catch {
            try? parent.remove(temporary)
            throw error
        }
        try parent.flush()
    }
}

/// `import`: makes the keys of a prefix those of a file of `export`.
package struct ImportCommand: CheckingCommand {
    package static let entry = CommandEntry(
        "import", ["FILE"], "show how a prefix differs from a file of `export`, and write the file's keys",
        details: """
            The file names the prefix. It is checked to its end first, so an incomplete file changes nothing. Only --yes writes. FILE can also be the plan of an interrupted run.
            \(Reconciliation.details)
            """,
        flags: Reconciliation.flags,
        examples: [
            .init("import config.jsonl", "show the differences"),
            .init("import config.jsonl --delete-extra --yes", "make the prefix equal to the file"),
        ]
    ) { line throws(UsageError) in ImportCommand(path: line.words[0], reconciliation: try Reconciliation(line)) }

    let path: String
    let reconciliation: Reconciliation

    package var changesData: Bool { reconciliation.writes }

    package var formats: [OutputFormat] { [.simple, .json] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let file = try ExportedKeys.OpenFile(path)
        var whole = ExportedKeys(file, advice: "Nothing was changed.")
        do {
            defer { context.showProgress("") }
            while try whole.nextPage() != nil { context.showProgress("\(whole.parser.keys) keys read") }
        }
        guard let scope = whole.parser.scope else { return .failed }
        let keys = ExportedKeys(file, advice: "The file was changed during the import. Run it again.")
        return try await context.withClient { client in
            if let seen = whole.parser.seen {
                return try await reconciliation.resume(
                    file, scope, seen: Revision(seen), cursor: whole.parser.cursor, client, in: context)
            }
            return try await reconciliation.run(
                scope, from: .init(keys: keys, name: path.printable), client, in: context)
        }
    }
}
