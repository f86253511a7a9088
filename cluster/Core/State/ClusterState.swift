/// The state that a cluster's supervisor stores for other processes and for the next supervisor.
public struct ClusterState: Hashable, Sendable {
    public var layout: ClusterLayout
    /// Nil after a regular stop.
    public var supervisor: ProcessIdentity?
    /// The injected network faults. The next supervisor starts without them.
    public var faults = NetworkFaults()
    private var processesByNumber: [Int: ProcessIdentity] = [:]

    public init(layout: ClusterLayout, supervisor: ProcessIdentity? = nil) {
        self.layout = layout
        self.supervisor = supervisor
    }

    /// The members' processes, in the order of the layout; nil for a member that is down.
    public var processes: [ProcessIdentity?] { layout.members.map(process) }

    public func process(of member: MemberSpec) -> ProcessIdentity? { processesByNumber[member.number] }

    public mutating func setProcess(_ process: ProcessIdentity?, of member: MemberSpec) {
        processesByNumber[member.number] = process
    }
}
