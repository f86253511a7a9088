internal import Bytes

/// The commands that a release knows, and the feature level that each of them needs.
public struct CommandSet: Hashable, Sendable {
    /// The lowest feature level at which a member serves clients.
    public static let floor: UInt32 = 7

    /// The highest feature level that the release supports.
    public let level: UInt32
    /// The highest level that any command in this set needs.
    public let newestLevel: UInt32
    /// Every cluster rises to this level as soon as every member supports it. After an upgrade, higher levels wait for the operator:
    /// until then, members can go back to the previous release.
    public let levelRaisedAtOnce: UInt32
    /// The level that a new cluster gets.
    public let levelOfNewCluster: UInt32
    /// Whether commands about leases count as introduced with `newestLevel`, for upgrade tests.
    private let countsLeasesAsNewest: Bool

    /// The commands of this release.
    public static let current = CommandSet(
        level: Command.featureLevel, newestLevel: Command.featureLevel, levelRaisedAtOnce: floor,
        levelOfNewCluster: Command.featureLevel, countsLeasesAsNewest: false)

    /// The release after this one, for upgrade tests. It has a higher level, which waits for the operator, but no new commands.
    public static let next = CommandSet(
        level: Command.featureLevel + 1, newestLevel: Command.featureLevel + 1, levelRaisedAtOnce: floor,
        levelOfNewCluster: Command.featureLevel + 1, countsLeasesAsNewest: false)

    /// Two consecutive releases for upgrade tests with commands that clients already send: as if the newer one had introduced those about leases.
    /// The older one stops at them.
    public static let olderInRehearsal = inRehearsal(level: Command.featureLevel)
    public static let newerInRehearsal = inRehearsal(level: Command.featureLevel + 1)

    private static func inRehearsal(level: UInt32) -> CommandSet {
        CommandSet(
            level: level, newestLevel: Command.featureLevel + 1, levelRaisedAtOnce: level, levelOfNewCluster: level,
            countsLeasesAsNewest: true)
    }

    /// An earlier release, for upgrade tests. It stops at newer commands.
    ///
    /// - Parameter clusterLevel: the level at which it keeps its cluster, as if an upgrade to it had not been finished.
    public static func earlier(level: UInt32, clusterLevel: UInt32) -> CommandSet {
        CommandSet(
            level: level, newestLevel: Command.featureLevel, levelRaisedAtOnce: clusterLevel,
            levelOfNewCluster: clusterLevel, countsLeasesAsNewest: false)
    }

    /// The feature level that a cluster needs before the encoded command may be logged; 0 for bytes that are not a command.
    public func levelNeeded(by command: ArraySlice<UInt8>) -> UInt32 {
        command.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            var needed: UInt32 = 0
            while let kind = (try? reader.byte()).flatMap(CommandFormat.Kind.init(rawValue:)) {
                needed = max(needed, levelNeeded(by: kind))
                guard (try? reader.byte()) != nil else { break }
                if kind == .conditional || kind == .settleOperation,
                    reader.cursor.rest.first == Conditions.withoutExpiry
                {
                    needed = max(needed, Feature.requestIDsByText.level)
                }
                guard reader.skipsToCommand(behind: kind) else { break }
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
        case .certified:
            cursor.skipLengthPrefixed() != nil && cursor.readVarint() != nil && cursor.readSlice(8) != nil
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
