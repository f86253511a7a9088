internal import Bytes
public import MVCC
public import Registries

extension ClaimName {
    /// Whether a namespace can have this name: ASCII letters and digits, `.`, `_` and `-`.
    public static func isNamespace(_ name: [UInt8]) -> Bool {
        (1...UniqueLimits.namespaceBytesMax).contains(name.count)
            && name.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"):
                    true
                default: false
                }
            }
    }
}

extension ClaimName {
    private static func key(_ kind: UInt8, _ namespace: [UInt8], _ rest: [UInt8]) -> [UInt8] {
        [UInt8](atMost: root.count + 3 + namespace.count + rest.count) { key in
            write(kind, namespace, to: &key)
            key.write(UInt8(ascii: "/"))
            key.write(rest)
        }
    }

    private static func key(_ kind: UInt8, _ name: [UInt8]) -> [UInt8] {
        [UInt8](atMost: root.count + 2 + name.count) { write(kind, name, to: &$0) }
    }

    @inline(__always)
    private static func write(_ kind: UInt8, _ name: [UInt8], to key: inout ByteWriter) {
        key.write(root)
        key.write(kind)
        key.write(UInt8(ascii: "/"))
        key.write(name)
    }

    /// The key that stores the owner of the value.
    public var claimKey: [UInt8] { Self.key(UInt8(ascii: "c"), namespace, value) }

    /// The key that stores the block of the value.
    public var blockKey: [UInt8] { Self.key(UInt8(ascii: "b"), namespace, value) }

    static func isBlockKey(_ key: [UInt8]) -> Bool {
        key.count > root.count && key[root.count] == UInt8(ascii: "b") && key.begins(with: root)
    }

    /// The key that stores the value of the claim which has this one as a look-alike form.
    public var lookalikeKey: [UInt8] { Self.key(UInt8(ascii: "k"), namespace, value) }

    /// Another value of the same namespace.
    public func with(_ value: [UInt8]) -> Self { Self(namespace, value) }

    func ownerKey(_ owner: [UInt8]) -> [UInt8] { Self.owned(by: owner, in: namespace) + value }

    /// The prefix of the index keys for an owner's claims in a namespace. The value follows it.
    public static func owned(by owner: [UInt8], in namespace: [UInt8]) -> [UInt8] {
        key(UInt8(ascii: "o"), namespace, owner) + [0]
    }

    /// The key that stores a namespace's policy; without a name, the prefix of all these keys.
    public static func namespaceKey(_ namespace: [UInt8]) -> [UInt8] { key(UInt8(ascii: "n"), namespace) }

    /// The key that exists while a namespace is converted; without a name, the prefix of all these keys.
    public static func conversionKey(_ namespace: [UInt8]) -> [UInt8] { key(UInt8(ascii: "m"), namespace) }

    static let removedVersionKey = root + [UInt8(ascii: "v")]

    /// The prefixes of all keys of a namespace's claims and blocks.
    static func contents(of namespace: [UInt8]) -> [[UInt8]] { "cokbd".utf8.map { key($0, namespace, []) } }

    /// The key that stores the last number of a sequence.
    public static func sequenceKey(_ sequence: [UInt8]) -> [UInt8] { key(UInt8(ascii: "s"), sequence) }

    /// The prefix of the keys of a namespace's claims.
    public static func claims(in namespace: [UInt8]) -> [UInt8] { key(UInt8(ascii: "c"), namespace, []) }

    /// The prefix of the keys of a namespace's blocked values.
    public static func blocks(in namespace: [UInt8]) -> [UInt8] { key(UInt8(ascii: "b"), namespace, []) }

    /// What can end by itself.
    package enum Ending: UInt8, CaseIterable {
        case claim = 0x63
        case block = 0x62
    }

    /// The index key for the end of the value's claim or block.
    package func dueKey(_ time: UInt64, _ ending: Ending) -> [UInt8] {
        var key = Self.due(ending, in: namespace)
        key.appendBigEndian(time)
        return key + value
    }

    private static func due(_ ending: Ending, in namespace: [UInt8]) -> [UInt8] {
        key(UInt8(ascii: "d"), namespace, [ending.rawValue])
    }

    /// The index keys of all claims, or all blocks, of a namespace that are due by `time`.
    package static func due(_ ending: Ending, in namespace: [UInt8], by time: UInt64) -> KeyRange {
        let start = due(ending, in: namespace)
        var end = start
        end.appendBigEndian(time &+ 1)
        return KeyRange(key: start, end: end)
    }

    /// The first end of a claim or a block in a namespace that is after `time`.
    package static func nextEnd(in namespace: [UInt8], after time: UInt64, _ view: StoreView) -> UInt64? {
        Ending.allCases.compactMap { ending in
            let start = due(ending, in: namespace)
            let later = KeyRange(key: due(ending, in: namespace, by: time).end, end: KeyRange.prefix(start).end)
            var end: UInt64?
            view.scan(later) { key, _ in
                end = key.dropFirst(start.count).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
                return false
            }
            return end
        }.min()
    }

    private static let dueKeys = root + Array("d/".utf8)

    /// Nil if the key is not the index key of an end.
    package static func namespace(ofDueKey key: [UInt8]) -> [UInt8]? {
        key.begins(with: dueKeys) ? Array(key.dropFirst(dueKeys.count).prefix { $0 != UInt8(ascii: "/") }) : nil
    }

    /// The value of the claim or block in a key of ``due(_:in:by:)``.
    package init(ofDue key: [UInt8], in namespace: [UInt8]) {
        self.init(namespace, Array(key.dropFirst(Self.due(.claim, in: namespace).count + 8)))
    }

    /// Nil if the key is not that of a claim.
    package init?(claimKey key: [UInt8]) {
        let start = Self.root + Array("c/".utf8)
        guard key.starts(with: start), let slash = key[start.count...].firstIndex(of: UInt8(ascii: "/")) else {
            return nil
        }
        self.init(Array(key[start.count..<slash]), Array(key[(slash + 1)...]))
    }
}

extension ClaimName {
    /// Without those that have ended and are still stored.
    public static func countClaims(in namespace: [UInt8], of view: StoreView, at time: UInt64) -> Int {
        Int(view.count(.prefix(claims(in: namespace))) - view.count(due(.claim, in: namespace, by: time)))
    }
}
