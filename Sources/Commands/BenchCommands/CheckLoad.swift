package import CommandCore
internal import EtcdAPI
internal import Holdfast

/// The flags that `check perf` and `check datascale` share. They have the same meaning as in etcdctl.
package struct CheckLoad: Hashable, Sendable {
    enum Size: String, CaseIterable, Sendable {
        case small = "s"
        case medium = "m"
        case large = "l"
        case extraLarge = "xl"
    }

    private static let size: Flag<Size> = {
        var kind = FlagValueType<Size>.choice()
        let names = ["small": Size.small, "medium": .medium, "large": .large, "xLarge": .extraLarge]
        kind.read = { Size(rawValue: $0) ?? names[$0] }
        return Flag(
            "load", kind,
            "perf: 150, 1000, 8000 or 15000 writes per second; datascale: 10000, 100000, 1000000 or 3000000 keys (default: s)"
        )
    }()
    private static let prefix = Flag(
        "prefix", .text("PREFIX"),
        "with perf and datascale: prefix of the keys that are written, and deleted at the end (default: /etcdctl-check-perf/ or /etcdctl-check-datascale/)"
    )
    private static let compacts = Flag("auto-compact", "with perf and datascale: compact at the end")
    private static let defragments = Flag("auto-defrag", "with perf and datascale: defragment each endpoint at the end")
    package static let flags: [any FlagDescription] = [size, prefix, compacts, defragments]

    let size: Size
    let prefix: String
    private let compacts: Bool
    private let defragments: Bool

    init(_ line: ParsedArguments, prefix: String) throws(UsageError) {
        size = try line.value(of: Self.size) ?? .small
        self.prefix = try line.value(of: Self.prefix) ?? prefix
        compacts = try line.has(Self.compacts)
        defragments = try line.has(Self.defragments)
        guard !self.prefix.isEmpty else {
            throw line.problem(
                "--prefix \"\" would delete all keys of the cluster at the end; use a prefix without keys")
        }
    }

    /// Throws if there are keys with the prefix, because the check would delete them at its end.
    func checkIsUnused(_ context: CommandContext) async throws {
        let found = try await context.withClient {
            try await $0.list(.prefix(Key(prefix)), limit: 1, withValues: false)
        }
        guard found.content.isEmpty else {
            throw CommandError("prefix \"\(prefix)\" has keys. Delete them with: holdfast del --prefix \(prefix)")
        }
    }

    /// Compacts and defragments if requested, after the keys were deleted.
    func cleanUp(_ context: CommandContext) async throws {
        if compacts {
            try await context.withClient { client in
                let revision = try await client.get("health").revision
                try context.write(Lines("Compacting with revision \(revision)"))
                let request = CompactionRequest(revision: revision.number, physical: true)
                _ = try await client.change(.kvCompact, request)
                try context.write(Lines("Compacted with revision \(revision)"))
            }
        }
        // One after the other, because an etcd member is blocked while it defragments.
        for endpoint in defragments ? context.options.endpoints : [] {
            try context.write(Lines("Defragmenting \"\(endpoint)\""))
            let _: DefragmentResponse = try await context.withClient(of: [endpoint]) {
                try await $0.change(.defragment, DefragmentRequest())
            }
            try context.write(Lines("Defragmented \"\(endpoint)\""))
        }
    }
}
