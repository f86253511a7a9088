internal import Determinism
internal import Simulation

/// How the operator of a run gets the data back after losing the cluster.
enum Recovery: Sendable {
    /// Restores a file of `snapshot save`, loses that cluster too, and restores again.
    case backup
    /// Restores a time or a revision from scheduled backups.
    case archive
    case mirror
    /// The first site loses its disks, and starts again with its usual flags, before the takeover.
    case mirrorOfRebuiltSite

    /// Nil for a run that keeps its cluster.
    static func draw(_ random: inout SplitMix64) -> Recovery? {
        random.draw(below: 3) == 0
            ? random.pick([.backup, .backup, .archive, .archive, .mirror, .mirror, .mirror, .mirrorOfRebuiltSite]) : nil
    }

    var flags: [String] { self == .archive ? ["--backup-directory=/backups", "--backup-interval=15s"] : [] }

    var keepsUsers: Bool { self == .backup || self == .archive }
}
