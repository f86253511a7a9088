internal import Age
internal import Coordination
internal import Determinism
internal import Simulation
internal import WholeSimulation

/// What the operator of a run does beside the faults.
enum OperatorPlan: String, CaseIterable, Sendable {
    case nothing
    /// Restores a file of `snapshot save`, loses that cluster too, and restores again or forces a new cluster.
    case backup
    /// Restores a time or a revision from scheduled backups.
    case archive
    case mirror
    /// The first site loses its disks, and starts again with its usual flags, before the takeover.
    case mirrorOfRebuiltSite = "rebuilt-site"
    case migration
    /// The members begin with the previous release.
    case upgrade
    /// The store has a tiny quota, which the operator raises in the end.
    case fullStore = "full-store"
    /// Relays move money to and from a second cluster, which may be restored.
    case relay
    /// The disk of a second cluster goes back to earlier copies.
    case setBack = "set-back"
    /// `make-mirror` copies keys to a second cluster.
    case makeMirror = "make-mirror"

    static func draw(for options: RunOptions) -> OperatorPlan {
        guard options.profile == .whole else { return .nothing }
        guard options.focus.names.isEmpty else { return options.focus.named(Self.self).first ?? .nothing }
        var random = options.stream(named: "plan")
        return switch random.draw(below: 16) {
        case 0..<5:
            random.pick([.backup, .backup, .archive, .archive, .mirror, .mirror, .mirror, .mirrorOfRebuiltSite])
        case 5: .migration
        case 6: .upgrade
        case 7: .fullStore
        case 8: .relay
        case 9: .setBack
        case 10: .makeMirror
        default: .nothing
        }
    }

    /// Whether the clients go on with another cluster.
    var replacesCluster: Bool { ![.nothing, .upgrade, .fullStore, .relay, .setBack, .makeMirror].contains(self) }

    var keepsUsers: Bool { !replacesCluster || self == .backup || self == .archive || self == .mirror }

    func adjust(_ features: inout MemberFeatures, for options: RunOptions) {
        var random = options.stream(named: "limits")
        if self == .archive { features.flags += ["--backup-directory=/backups", "--backup-interval=15s"] }
        if self == .archive, let key = options.backupIdentity {
            features.flags += ["--backup-recipient=\(key.recipient)", "--backup-log-interval=2s"]
        }
        if self == .fullStore { features.quotaBytes = random.pick([4 << 10, 16 << 10, 64 << 10]) }
        if self == .upgrade { features.commandSet = options.previousRelease }
        // A restore to a point in time replays the log with the default limit, so it cannot use a small one.
        if self != .archive, options.has(.fewClientIDs) {
            features.clientIDsMax = random.pick([4, 8])
        }
        if self != .archive, options.has(.smallSweeps) {
            features.registryBounds.keysAtOnce = 1
            features.registryBounds.keysPerSweep = random.pick([1, 2, 8])
            features.registryBounds.membersAtOnce = random.pick([0, 2])
        }
    }
}
