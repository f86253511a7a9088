internal import MVCC

/// The names in the keys of the registries. A quota counts such a key if its name has the quota's prefix.
///
/// A namespace, a sequence and a group have no slash in their name, and count as `NAME/`. So `acme/` has the group `acme`.
enum RegistryNames {
    /// The keys that begin with ``root``, except those of an area with a longer root. The name follows the root.
    private struct Area {
        enum Names {
            /// Names end at a zero byte.
            case whole
            /// Names end at a slash.
            case flat
            /// The keys belong to the cluster.
            case hidden
        }

        let root: [UInt8]
        let names: Names

        /// The ranges whose keys have a name with this prefix.
        func ranges(of prefix: [UInt8]) -> [KeyRange] {
            switch names {
            case .hidden: return []
            case .whole: return prefix.contains(0) ? [] : [.prefix(root + prefix)]
            case .flat:
                guard let end = prefix.firstIndex(of: slash) else { return [.prefix(root + prefix)] }
                let record = root + prefix[..<end]
                return end == prefix.count - 1
                    ? [.prefix(root + prefix), KeyRange(key: record, end: record + [0])] : []
            }
        }
    }

    private static let slash = UInt8(ascii: "/")

    /// An area precedes the areas that contain it.
    private static let areas: [Area] = {
        func areas(_ names: Area.Names, _ roots: [String]) -> [Area] {
            roots.map { Area(root: SystemKeyspace.prefix + $0.utf8, names: names) }
        }
        // The locks that clients take for a topic, a queue or an election count with that name.
        let locks = ["lock/", "lock-delay/"].flatMap { root in
            ["holdfast/consumers/", "holdfast/queues/", "holdfast/elections/", ""].map { root + $0 }
        }
        return areas(.hidden, ["topic/$"]) + areas(.whole, ["topic/"] + locks + ["candidate/", "fence/"])
            + areas(.flat, "cokdbnms".map { "unique/\($0)/" })
            + areas(.flat, ["partition/", "partition-rollback/", "partition-proposal/"])
    }()

    /// Nil for the keys of the cluster itself.
    static func name(in key: [UInt8]) -> [UInt8]? {
        let start = SystemKeyspace.prefix.count
        guard let area = areas.first(where: { key.dropFirst(start).starts(with: $0.root[start...]) }) else {
            return nil
        }
        let rest = key[area.root.count...]
        return switch area.names {
        case .whole: Array(rest.prefix { $0 != 0 })
        case .flat: Array(rest.prefix { $0 != slash }) + [slash]
        case .hidden: nil
        }
    }

    /// The keys whose names have this prefix, as ascending ranges with an end.
    static func ranges(of prefix: [UInt8]) -> [KeyRange] {
        var ranges: [KeyRange] = []
        for area in areas {
            let inner = areas.map(\.root).filter { $0 != area.root && $0.starts(with: area.root) }
            for whole in area.ranges(of: prefix) where !inner.contains(where: { whole.key.starts(with: $0) }) {
                var range = whole
                for root in inner.sorted(by: KeyRange.precedes) where range.contains(root) {
                    ranges.append(KeyRange(key: range.key, end: root))
                    range.key = KeyRange.prefix(root).end
                }
                ranges.append(range)
            }
        }
        return ranges.sorted { KeyRange.precedes($0.key, $1.key) }
    }
}
