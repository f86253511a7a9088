internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI

extension PartitionGroup {
    /// Explains in a sentence which worker owns a partition, where the partition moves, and why.
    public func explanation(of partition: Int) async throws(HoldfastError) -> String {
        var request = PartitionsRequest()
        request.group = name
        request.partitions = [UInt64(clamping: partition)]
        let response: FindPartitionsResponse = try await client.read(.partitionsFind, request)
        return response.places.first?.explanation ?? ""
    }

    /// Returns the owners of all partitions at an earlier revision. Fails with ``HoldfastError/Code/compacted`` if that is no longer available,
    /// and with ``HoldfastError/Code/notFound`` once the group is removed.
    public func table(at revision: Revision) async throws(HoldfastError) -> PartitionTable {
        let prefix = try await table().routes.prefix
        let found = try await client.list(.prefix(Key(prefix)), at: revision)
        guard !found.content.isEmpty else {
            throw HoldfastError(.notFound, .notApplied, "group \(name) did not exist at revision \(revision)")
        }
        return PartitionTable(prefix: prefix, keys: found)
    }
}

extension HoldfastClient {
    /// Returns the names of the partition groups that the user may read, in ascending order.
    public func partitionGroups() async throws(HoldfastError) -> [String] {
        // Each group has exactly one key with this name, below its own prefix.
        let (prefix, name) = (Array("\0holdfast/partition/".utf8), Array("/settings".utf8))
        var names: [String]
        do throws(HoldfastError) {
            names = try await withoutPrefix.list(.prefix(Key(prefix)), withValues: false).content.map(\.key.bytes)
                .filter { $0.suffix(name.count).elementsEqual(name) }
                .map { String(decoding: $0.dropFirst(prefix.count).dropLast(name.count), as: UTF8.self) }
        } catch {
            names = try await readableParts(after: error, .inspectGroups) { ($0.groups, $0.next) }
        }
        // Sort again, because the keys have another order: the key of `a-b` comes before that of `a`.
        names.sort { Key($0) < Key($1) }
        return names
    }
}
