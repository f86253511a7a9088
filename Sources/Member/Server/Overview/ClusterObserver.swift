internal import Determinism
internal import HoldfastAPI
internal import Raft

/// What a member remembers for its overview of the cluster: the last report of each member, recent traffic, and recent events.
struct ClusterObserver {
    static let secondsPerSample: UInt64 = 2
    static let samplesMax = 150
    static let eventsMax = 50
    /// A report is outdated after this time.
    static let reportLifetime: Duration = .milliseconds(3_500)

    private var reports: [MemberID: (report: MemberReport, at: Instant)] = [:]
    /// When the last report of each member arrived. It is kept when this member's connection to the peer is lost,
    /// because the other direction may still work.
    private var heardAt: [MemberID: Instant] = [:]
    /// The last ``MemberReport/rewrittenErasure`` of each member. It stays true while the member is down.
    private(set) var rewrittenErasures: [MemberID: UInt64] = [:]
    private var counts = TrafficCounts()
    private var seconds: UInt64 = 0
    private(set) var traffic: [TrafficSample] = []
    private(set) var events: [ClusterEvent] = []

    mutating func take(_ report: MemberReport, from member: MemberID, at now: Instant) {
        (reports[member], heardAt[member]) = ((report, now), now)
        rewrittenErasures[member] = report.rewrittenErasure
    }

    mutating func forget(_ member: MemberID) { reports[member] = nil }

    func hasHeard(_ member: MemberID) -> Bool { heardAt[member] != nil }

    func report(of member: MemberID) -> MemberReport? { reports[member]?.report }

    func report(of member: MemberID, in rollCall: RollCall?) -> MemberReport? {
        reports[member].flatMap { rollCall?.counts($0.report, arrivedAt: $0.at) == false ? nil : $0.report }
    }

    /// Call this once a second. It counts the last report of each member, so that the moment at which reports arrive does not matter.
    mutating func advance(to now: Instant, unixSeconds: UInt64) {
        reports = reports.filter { now < $0.value.at + Self.reportLifetime }
        heardAt = heardAt.filter { now < $0.value + Self.reportLifetime }
        for (report, _) in reports.values { counts.add(report) }
        seconds += 1
        guard seconds == Self.secondsPerSample else { return }
        traffic = traffic.suffix(Self.samplesMax - 1) + [counts.sample(of: seconds, at: unixSeconds)]
        (counts, seconds) = (TrafficCounts(), 0)
    }

    mutating func note(_ text: String, unixMilliseconds: UInt64) {
        guard text != events.last?.text else { return }
        var event = ClusterEvent()
        (event.text, event.unixMilliseconds) = (text, unixMilliseconds)
        events = events.suffix(Self.eventsMax - 1) + [event]
    }
}
