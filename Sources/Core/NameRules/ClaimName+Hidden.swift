internal import Bytes
public import Registries

/// An erasure replaces the forms and the former owner of a quarantine or a block by hashes. These recognise a name, and do not show it.
///
///     b/<namespace>/<hidden form>     the name of each reason is the sequence of all its hidden forms
extension ClaimName {
    /// No UTF-8 text has this byte, so hidden forms follow all names.
    private static let hiddenMark: UInt8 = 0xFF
    private static let hiddenBytes = 33

    public static func isHidden(_ form: [UInt8]) -> Bool { form.first == hiddenMark }

    /// The prefix of the keys of a namespace's hidden blocks.
    public static func hiddenBlocks(in namespace: [UInt8]) -> [UInt8] { ClaimName(namespace, [hiddenMark]).blockKey }

    /// The mark, and 128 bits of the SHA-256 hash of namespace and value as letters: an owner has no zero byte.
    public var hidden: ClaimName {
        let digest = SHA256.of(namespace + [0] + value).bytes.prefix(Self.hiddenBytes / 2)
        return with([Self.hiddenMark] + digest.flatMap { [0x61 + $0 >> 4, 0x61 + $0 & 15] })
    }

    /// The forms in the name of a hidden reason.
    static func hiddenForms(in name: [UInt8]) -> [[UInt8]] {
        stride(from: 0, to: name.count, by: hiddenBytes).map { Array(name[$0...].prefix(hiddenBytes)) }
    }

    /// The namespace of a key of a claim, a block or their indexes, and all that follows it; nil for other keys.
    package init?(ofKey key: [UInt8]) {
        let rest = key.dropFirst(Self.root.count + 2)
        guard key.starts(with: Self.root), let slash = rest.firstIndex(of: UInt8(ascii: "/")),
            "cokbd".utf8.contains(key[Self.root.count])
        else { return nil }
        self.init(Array(rest[..<slash]), Array(rest[(slash + 1)...]))
    }
}

extension ClaimBlock.Reason {
    /// - Parameter name: any name in the namespace.
    package func hidden(under forms: [[UInt8]], of name: ClaimName) -> Self {
        Self(
            name: forms.flatMap { name.with($0).hidden.value }, until: until,
            formerOwner: formerOwner.isEmpty ? [] : name.with(formerOwner).hidden.value)
    }

    /// Whether it is a quarantine after a claim of this owner.
    ///
    /// - Parameter name: any name in the namespace.
    func isOf(_ owner: [UInt8], _ name: ClaimName) -> Bool {
        formerOwner == (ClaimName.isHidden(formerOwner) ? name.with(owner).hidden.value : owner)
    }
}
