internal import Observability

/// The name of a file in a folder, such as `2026-03-01T12.00.00Z-812.backup.age`.
struct ArchiveName {
    private static let timeLength = "2026-03-01T12.00.00Z".utf8.count

    let unixSeconds: Int64?
    let indexes: [UInt64]
    let isEncrypted: Bool
    private let kind: String

    init(_ unixSeconds: Int64?, _ indexes: [UInt64], _ kind: String, isEncrypted: Bool) {
        (self.unixSeconds, self.indexes, self.kind, self.isEncrypted) = (unixSeconds, indexes, kind, isEncrypted)
    }

    /// Nil unless ``text`` gives this name.
    init?(_ name: String, kind: String) {
        let isEncrypted = name.hasSuffix(".\(kind).age")
        guard isEncrypted || name.hasSuffix(".\(kind)") else { return nil }
        let time = Timestamp(String(name.prefix(Self.timeLength).map { $0 == "." ? ":" : $0 }))
        let numbers = name.dropFirst(time == nil ? 0 : Self.timeLength).prefix { $0 != "." }.split(separator: "-")
        self.init(
            time.map { $0.millisecondsSince1970 / 1_000 }, numbers.compactMap { UInt64($0) }, kind,
            isEncrypted: isEncrypted)
        guard text == name else { return nil }
    }

    var text: String {
        var parts = indexes.map { String($0) }
        if let unixSeconds {
            let time = Timestamp(millisecondsSince1970: unixSeconds * 1_000).text.dropLast(".000Z".count)
            // Some file systems and object stores reject colons.
            parts.insert(String(time.map { $0 == ":" ? "." : $0 }) + "Z", at: 0)
        }
        return "\(parts.joined(separator: "-")).\(kind)\(isEncrypted ? ".age" : "")"
    }
}
