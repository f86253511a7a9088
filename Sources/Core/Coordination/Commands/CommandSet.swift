internal import Bytes

/// The commands that a release knows, and the feature level that each of them needs.
public struct CommandSet: Hashable, Sendable {
    /// The highest feature level that the release supports.
    public let level: UInt32
    /// The highest level that any command in this set needs.
    public let newestLevel: UInt32
    /// The leader raises every cluster to this level as soon as every member supports it. After an upgrade, higher levels wait for the operator:
    /// until then, members can go back to an older release.
    public let levelRaisedAtOnce: UInt32
    /// An encoded command longer than this needs ``Feature/longCommands``.
    public let shortCommandBytesMax: Int
    /// Whether commands about leases count as introduced with `newestLevel`, for upgrade tests.
    private let countsLeasesAsNewest: Bool

    /// The commands of this release.
    public static let current = CommandSet(shortCommandBytesMax: CommandFormat.shortCommandBytesMax)

    /// Two consecutive releases for upgrade tests with commands that clients already send: as if the newer one had introduced those about leases.
    /// The older one stops at them.
    public static let olderInRehearsal = CommandSet(
        level: Command.featureLevel, newestLevel: Command.featureLevel + 1, countsLeasesAsNewest: true)
    public static let newerInRehearsal = CommandSet(
        level: Command.featureLevel + 1, newestLevel: Command.featureLevel + 1, countsLeasesAsNewest: true)

    /// The release before a feature level, for upgrade tests. It stops at newer commands.
    public static func before(level: UInt32) -> CommandSet {
        CommandSet(level: level - 1, newestLevel: Command.featureLevel, countsLeasesAsNewest: false)
    }

    /// The commands of this release with another limit for short commands, to test long commands with short ones.
    public static func current(shortCommandBytesMax: Int) -> CommandSet {
        CommandSet(shortCommandBytesMax: shortCommandBytesMax)
    }

    /// The release before long commands, for tests with ``current(shortCommandBytesMax:)``.
    public static func withoutLongCommands(shortCommandBytesMax: Int) -> CommandSet {
        CommandSet(shortCommandBytesMax: shortCommandBytesMax, level: CommandFormat.firstReleaseLevel)
    }

    private init(shortCommandBytesMax: Int, level: UInt32 = Command.featureLevel) {
        self.level = level
        newestLevel = level
        levelRaisedAtOnce = CommandFormat.firstReleaseLevel
        self.shortCommandBytesMax = shortCommandBytesMax
        countsLeasesAsNewest = false
    }

    private init(level: UInt32, newestLevel: UInt32, countsLeasesAsNewest: Bool) {
        self.level = level
        self.newestLevel = newestLevel
        levelRaisedAtOnce = level
        shortCommandBytesMax = CommandFormat.shortCommandBytesMax
        self.countsLeasesAsNewest = countsLeasesAsNewest
    }

    /// Whether a cluster with this feature level may log every command of at most this length, whatever its kind.
    @inlinable
    public func allowsEverything(at featureLevel: UInt32, bytesMax: Int) -> Bool {
        featureLevel >= newestLevel && (bytesMax <= shortCommandBytesMax || featureLevel >= Feature.longCommands.level)
    }

    /// The feature level that a cluster needs before the encoded command may be logged; 0 for bytes that are not a command.
    public func levelNeeded(by command: ArraySlice<UInt8>) -> UInt32 {
        command.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            var needed: UInt32 = bytes.count > shortCommandBytesMax ? Feature.longCommands.level : 0
            while let kind = (try? reader.byte()).flatMap(CommandFormat.Kind.init(rawValue:)) {
                needed = max(needed, levelNeeded(by: kind))
                guard (try? reader.byte()) != nil, reader.skipsToCommand(behind: kind) else { break }
            }
            return needed
        }
    }

    /// Why a release with this command set stops at the command, in addition to decoding errors. Always nil, except in upgrade tests.
    public func decodingError(of command: ArraySlice<UInt8>) -> CommandDecodingError? {
        guard level < newestLevel, levelNeeded(by: command) > level else { return nil }
        return .unknown(kind: command[command.startIndex], version: command[command.startIndex + 1])
    }

    private func levelNeeded(by kind: CommandFormat.Kind) -> UInt32 {
        countsLeasesAsNewest && kind.isOfLeases ? newestLevel : CommandFormat.featureLevel(of: kind)
    }
}

extension CommandReader {
    /// Skips what precedes a client's own command. Returns false if this command contains no other one.
    mutating func skipsToCommand(behind kind: CommandFormat.Kind) -> Bool {
        switch kind {
        case .authorised: cursor.skipLengthPrefixed() != nil && cursor.readVarint() != nil
        case .attributed: WriteOrigin.skip(in: &cursor)
        case .conditional: (try? Conditions(&self)) != nil
        default: false
        }
    }
}

extension CommandFormat.Kind {
    fileprivate var isOfLeases: Bool {
        switch self {
        case .grantLease, .revokeLease, .renewLeases, .expireLeases, .deferLeases, .stamp: true
        default: false
        }
    }
}
