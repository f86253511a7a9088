internal import Determinism

/// Whether the clients of a run are users with permissions, and how often these change.
///
/// It has its own random stream. Clients hold no leases in such runs, so that a rejected request has only one possible cause.
struct PermissionWorkloadOptions: Sendable {
    /// Number of users besides root; 0 leaves authentication off.
    var users = 0
    var roles = 1
    /// Average time between two changes of users and roles.
    var paceNanoseconds: UInt64 = 100_000_000

    init(profile: Profile, seed: UInt64, leases: LeaseWorkloadOptions) {
        var random = SplitMix64.stream(.permissionOptions, of: seed)
        guard profile != .light, leases.holders == 0, random.draw(below: 2) == 0 else { return }
        users = random.within(1...4)
        roles = random.within(1...3)
        paceNanoseconds = random.pick([60_000_000, 150_000_000, 400_000_000])
    }
}
