internal import Bytes
internal import Registries

/// The blocks and quarantines that cover one form of a value. Each is stored under all ``NameForms`` of its value.
public struct ClaimBlock: Hashable, Sendable {
    /// A block, or a quarantine.
    public struct Reason: Hashable, Sendable {
        /// The value as it was written. Empty if that is unknown, as before ``OldFeature/nameRules``.
        public var name: [UInt8]
        /// Cluster time in nanoseconds at which it ends; 0 for never.
        public var until: UInt64
        /// For a quarantine: the only owner that can claim the value. Empty for a block.
        public var formerOwner: [UInt8]

        public init(name: [UInt8] = [], until: UInt64, formerOwner: [UInt8] = []) {
            (self.name, self.until, self.formerOwner) = (name, until, formerOwner)
        }

        /// The end for comparisons: `.max` if the reason never ends.
        public var end: UInt64 { until == 0 ? .max : until }

        /// One reason in place of two: it lasts as long as the longer one, and allows a former owner only if both do.
        func joined(with other: Self) -> Self {
            Self(
                name: name == other.name ? name : [], until: end < other.end ? other.until : until,
                formerOwner: formerOwner == other.formerOwner ? formerOwner : [])
        }
    }

    /// Further reasons are joined, so that they cover at least as much.
    static let reasonsMax = 32

    /// At least one.
    public private(set) var reasons: [Reason]

    init(until: UInt64, formerOwner: [UInt8] = []) { reasons = [Reason(until: until, formerOwner: formerOwner)] }

    package init?(_ reasons: [Reason]) {
        guard !reasons.isEmpty else { return nil }
        self.reasons = reasons
    }

    /// When the last reason ends; 0 for never.
    public var until: UInt64 { reasons.max { $0.end < $1.end }?.until ?? 0 }

    public func isOver(at time: UInt64) -> Bool { until != 0 && until <= time }

    /// The reasons that have not ended.
    public func reasons(at time: UInt64) -> [Reason] { reasons.filter { $0.end > time } }

    /// Whether it has the format from before ``OldFeature/nameRules``.
    var isPlain: Bool { reasons.count == 1 && reasons[0].name.isEmpty }

    /// Adds a reason, without shortening any other.
    mutating func add(_ reason: Reason) {
        let same = reasons.firstIndex { $0.name == reason.name && $0.formerOwner == reason.formerOwner }
        guard same != nil || reasons.count >= Self.reasonsMax else { return reasons.append(reason) }
        let place = same ?? reasons.lastIndex { $0.formerOwner == reason.formerOwner } ?? reasons.count - 1
        reasons[place] = reasons[place].joined(with: reason)
    }

    mutating func postpone(_ later: (UInt64) -> UInt64) {
        for place in reasons.indices where reasons[place].until != 0 {
            reasons[place].until = later(reasons[place].until)
        }
    }
}

/// The format: end · former owner; or end · 0 · for each reason: name · end · former owner. No owner contains a zero byte.
extension ClaimBlock {
    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(until)
        guard !isPlain else { return bytes + reasons[0].formerOwner }
        bytes.append(0)
        for reason in reasons {
            bytes.appendLengthPrefixed(reason.name)
            bytes.appendVarint(reason.until)
            bytes.appendLengthPrefixed(reason.formerOwner)
        }
        return bytes
    }

    /// Reads what the key of a block stores.
    public init(_ bytes: [UInt8]) {
        guard let block = Self.read(bytes) else { unreachable("what the registry wrote of a block can be read") }
        self = block
    }

    /// Nil for bytes that the registry did not write.
    package static func read(_ bytes: [UInt8]) -> Self? {
        bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            guard let until = try? reader.varint() else { return nil }
            guard reader.cursor.rest.first == 0 else {
                return Self(until: until, formerOwner: Array(reader.cursor.rest))
            }
            _ = try? reader.byte()
            var reasons: [Reason] = []
            while !reader.cursor.isAtEnd {
                guard
                    let reason = try? Reason(name: reader.bytes(), until: reader.varint(), formerOwner: reader.bytes())
                else { return nil }
                reasons.append(reason)
            }
            return Self(reasons)
        }
    }
}

extension ClaimBlock.Reason {
    /// A sentence without its subject, such as `is in quarantine for 30 more days`. It is stored with results, so it never changes.
    public func text(at time: UInt64) -> String {
        let state = formerOwner.isEmpty ? "is blocked" : "is in quarantine"
        guard until != 0 else { return "\(state) permanently" }
        let seconds = (until - min(time, until)) / 1_000_000_000
        let units: [(name: String, seconds: UInt64)] = [("days", 86_400), ("hours", 3_600), ("minutes", 60)]
        let unit = units.first { seconds >= 2 * $0.seconds } ?? ("seconds", 1)
        let count = (seconds + unit.seconds / 2) / unit.seconds
        return count < 2 ? "\(state) for another second" : "\(state) for \(count) more \(unit.name)"
    }
}

extension NameForms {
    /// The blocks and quarantines that cover a value with these forms. Nil if the search takes too long.
    ///
    /// A quarantine covers the forms that its claim covered. A block covers its word in every spelling, like a reserved
    /// word. A hidden block covers only the forms that its word had.
    ///
    /// - Parameters:
    ///   - read: reads a key.
    ///   - hasPrefix: whether any key begins with these bytes.
    public func blocks(
        in namespace: [UInt8], _ policy: NamingPolicy, at time: UInt64, read: ([UInt8]) -> [UInt8]?,
        hasPrefix: ([UInt8]) -> Bool
    ) -> [ClaimBlock.Reason]? {
        func reasons(_ form: [UInt8]) -> [ClaimBlock.Reason] {
            read(ClaimName(namespace, form).blockKey).map { ClaimBlock($0).reasons(at: time) } ?? []
        }
        func hidden(_ forms: [[UInt8]]) -> [ClaimBlock.Reason] {
            guard hasPrefix(ClaimName.hiddenBlocks(in: namespace)) else { return [] }
            return forms.flatMap { reasons(ClaimName(namespace, $0).hidden.value) }
        }
        guard policy.steps.contains(.lookalike) else { return reasons(value) + hidden([value]) }
        guard hasPrefix(ClaimName.blocks(in: namespace)) else { return [] }
        guard let similar = formsOfWords(where: { hasPrefix(ClaimName(namespace, $0).blockKey) }) else { return nil }
        return all.flatMap(reasons) + hidden(all)
            + similar.flatMap { form in
                reasons(form).filter { reason in
                    reason.formerOwner.isEmpty && policy.isWord(reason.name.isEmpty ? form : reason.name, like: self)
                }
            }
    }
}
