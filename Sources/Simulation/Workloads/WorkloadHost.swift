internal import Determinism
package import Holdfast

/// Where workloads run.
package protocol WorkloadSite: Sendable {
    /// Whether the faults are over. Clients then finish what there is, and add nothing.
    var isStopping: Bool { get }
    /// Whether the caller's process has been killed. What it still does has no effect.
    var isCallerDead: Bool { get }
    /// How often the caller's process has been paused.
    var pausesOfCaller: Int { get }
    /// Whether an operator is replacing the cluster. Requests from before have ended when it goes on.
    var isRecovering: Bool { get }
    /// The true time since the start of the run.
    var now: Duration { get }
    /// When the last fault ended; nil during a fault.
    var calmSince: Duration? { get }
    /// The members that are down or paused. An element stays the same until its member runs again.
    var stoppedMembers: Set<String> { get }
    /// A lower bound for the time so far in which the cluster had no quorum, and knew it.
    var timeWithoutQuorum: Duration { get }
    /// Whether old revisions may be deleted.
    var allowsCompaction: Bool { get }
    /// Whether each client has a machine of its own, in whose root directory it may write files.
    var hasFiles: Bool { get }
    /// Whether the store holds only a few kilobytes at first.
    var hasTinyStore: Bool { get }
    /// The most items that the run allows in a page or a batch.
    var sliceMax: Int { get }
    /// The members' `--max-request-bytes`; nil if requests of that size would make the run too slow.
    var requestBytesMax: Int? { get }
    /// When users or roles last changed, which makes clients log in again; nil if that is not known.
    var lastChangeOfUsers: Duration? { get }
    /// When an operator last removed the auth tokens; nil if that is not known.
    var lastClearOfTokens: Duration? { get }
    /// When a workload last ended the calls that wait at a member; nil if no check depends on that.
    var lastClearOfWaits: Guarded<Duration>? { get }
    /// A user who may use all keys and registries, and nothing else; nil if there is none.
    var restrictedUser: HoldfastClient.Configuration.User? { get }
    /// Nil unless `chaos` runs one workload alone.
    var stress: Stress? { get }

    /// Whether the guarantees that this workload checks apply now. If not, it runs only to create load for other
    /// checks.
    func keepsPromises(of type: any Workload.Type) -> Bool
    /// The phase so far, between beginnings and ends of faults, that contains this time. Nil unless a quorum is known to be healthy in it.
    func healthyPhase(at time: Duration) -> ClosedRange<Duration>?
    /// Whether the only fault now is the slow network of a minority.
    var hasOnlySlowNetwork: Bool { get }
    /// The time since which a frozen or cut-off leader is being replaced; nil unless members and clients must do that early.
    var leaderSilentSince: Duration? { get }
    /// An endpoint that leads to all members; nil if clients have the address of each.
    var sharedEndpoint: SharedEndpoint? { get }
    /// The seed of the random stream with this name.
    func seed(named name: String) -> UInt64
    func violate(_ promise: Promise, _ finding: String)
    /// Records an operation that has completed.
    func log(_ text: @autoclosure () -> String)
    /// Records an operation that has failed, which faults may cause.
    func logFailure(_ error: any Error)
}

extension WorkloadSite {
    package var lastChangeOfUsers: Duration? { nil }

    package var lastClearOfTokens: Duration? { nil }
    package var lastClearOfWaits: Guarded<Duration>? { nil }
    package var restrictedUser: HoldfastClient.Configuration.User? { nil }
    package var stress: Stress? { nil }
    package var leaderSilentSince: Duration? { nil }
    package var sharedEndpoint: SharedEndpoint? { nil }
    package var stoppedMembers: Set<String> { [] }

    package func keepsPromises(of type: any Workload.Type) -> Bool { true }
}

/// One endpoint for all members.
package struct SharedEndpoint: Sendable {
    let text: String
    /// False if a client reaches one member at a time, as behind a load balancer.
    let listsMembers: Bool

    package init(_ text: String, listsMembers: Bool) { (self.text, self.listsMembers) = (text, listsMembers) }
}

/// The site as one workload sees it, with a random stream of its own.
@dynamicMemberLookup
package struct WorkloadHost: Sendable {
    private let site: any WorkloadSite
    private let type: any Workload.Type
    private let random: Guarded<SplitMix64>

    init(_ site: any WorkloadSite, for kind: WorkloadKind) {
        (self.site, type, random) = (
            site, kind.type, Guarded(SplitMix64(seed: site.seed(named: "workload \(kind.name)")))
        )
    }

    var isChecked: Bool { site.keepsPromises(of: type) }

    package subscript<Value>(dynamicMember path: KeyPath<any WorkloadSite, Value>) -> Value { site[keyPath: path] }

    /// Draws a setting of the workload.
    package func choose(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    func healthyPhase(at time: Duration) -> ClosedRange<Duration>? { site.healthyPhase(at: time) }

    /// The mean time between two steps of a client's main loop.
    func period(usually usual: Duration) -> Duration { site.stress?.period ?? usual }

    var hasOnlySlowNetwork: Bool { site.hasOnlySlowNetwork }

    package func violate(_ promise: Promise, _ finding: String) { if isChecked { site.violate(promise, finding) } }

    package func log(_ text: @autoclosure () -> String) { site.log(text()) }

    package func logFailure(_ error: any Error) { site.logFailure(error) }
}
