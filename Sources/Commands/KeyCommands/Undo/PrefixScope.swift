internal import CommandCore
internal import Holdfast
internal import MVCC

/// The keys of a prefix that `undo`, `export` and `import` read and write.
///
/// Feeds, relays and mirrors keep their positions below `holdfast/`. Setting those back would repeat their work, so only a prefix that names
/// them includes them.
struct PrefixScope: Hashable, Sendable {
    private static let own = Array("holdfast/".utf8)

    let prefix: [UInt8]

    /// Nil for the keys of the registries, which no client can write.
    init?(_ prefix: [UInt8]) {
        guard !SystemKeyspace.contains(prefix) else { return nil }
        self.prefix = prefix
    }

    /// From the first argument.
    init(_ line: ParsedArguments) throws(UsageError) {
        guard let scope = PrefixScope(try line.bytes(0)) else {
            throw line.problem("these keys belong to topics, unique names, partitions and locks: use their commands")
        }
        self = scope
    }

    func contains(_ key: [UInt8]) -> Bool {
        !key.isEmpty && key.starts(with: prefix) && !SystemKeyspace.contains(key)
            && !(surroundsOwnKeys && key.starts(with: Self.own))
    }

    var range: Holdfast.KeyRange { .prefix(Key(prefix)) }

    /// In ascending order.
    var ranges: [Holdfast.KeyRange] {
        guard surroundsOwnKeys else { return [range] }
        let after = Key(MVCC.KeyRange.prefix(Self.own).end)
        return [
            .range(Key(prefix)..<Key(Self.own)), prefix.isEmpty ? .from(after) : .range(after..<Key(range.bounds.end)),
        ]
    }

    private var surroundsOwnKeys: Bool { prefix.count < Self.own.count && Self.own.starts(with: prefix) }
}

extension HoldfastClient {
    /// A client whose calls fail unless the cluster continues the cursor of a file. Nil if it does not, or there is no cursor.
    func continuing(_ cursor: String?, in scope: PrefixScope) async throws(HoldfastError) -> HoldfastClient? {
        guard let cursor else { return nil }
        let client = reading(ReaderCursor(cursor))
        do throws(HoldfastError) { _ = try await client.currentRevision(readableIn: scope.range) } catch {
            guard error.isOfOtherHistory else { throw error }
            return nil
        }
        return client
    }
}
