internal import Coordination
internal import Determinism
internal import MVCC
internal import Replica

/// Makes the key-value clients users with permissions, and runs an administrator who changes these continuously.
final class PermissionWorkload: Workload {
    enum Event {
        /// The administrator changes users and roles.
        case administration
    }

    private static let firstRequestID: UInt64 = 1 << 50

    unowned let world: World
    private let options: PermissionWorkloadOptions
    private let administration: Administration
    private var random: SplitMix64
    /// The reads that members served, by the applied index of the member.
    private var reads: [UInt64: [PermissionModel.Read]] = [:]
    /// Nil until the run has ended.
    private var model: PermissionModel?

    init?(_ world: World) {
        guard world.options.permissions.users > 0 else { return nil }
        self.world = world
        options = world.options.permissions
        administration = Administration(options, keys: world.options.keyValue.keys)
        random = .stream(.permissions, of: world.options.seed)
    }

    func begin() {
        // The administrator reads the members' state and needs no responses.
        world.routeResponses(from: Self.firstRequestID) { _, _, _ in }
        awaitAdministration()
    }

    func handle(_ event: Event) {
        switch event {
        case .administration: administer()
        }
    }

    // MARK: Administrator

    private func awaitAdministration() {
        let pace = options.paceNanoseconds
        schedule(.administration, due: later(pace / 2 + random.draw(below: pace)))
    }

    /// Requests the next change from a random member.
    private func administer() {
        guard world.workloads.areActive, !world.faults.isOver else { return }
        awaitAdministration()
        let up = members.filter { $0.isUp && !$0.isPaused }
        guard !up.isEmpty else { return }
        let member = random.pick(up)
        guard let state = member.process?.replica.state, case let auth = state.auth else { return }
        let change = Command.auth(administration.change(of: state, &random))
        let command = auth.isEnabled ? .authorised(Principal(.root, at: auth.revision), change) : change
        let request = Request(
            id: RequestID(Self.firstRequestID + UInt64(world.counters[.events])),
            operation: .write(command: command.encode()),
            deadline: Instant(
                nanoseconds: member.reading(at: now).nanoseconds + world.options.keyValue.timeoutNanoseconds))
        world.step(member, .requests([request]))
    }

    // MARK: Requests of key-value clients

    /// The principal of a request, determined when the member receives it; nil while authentication is off there. In the liveness phase every client
    /// is root.
    func principal(of call: ClientCall, number: Int, at member: SimulatedMember) -> Principal? {
        guard let state = member.process?.replica.state, state.auth.isEnabled else { return nil }
        let user = world.workloads.areActive ? administration.user(of: call.client, number: number) : .root
        // A retry keeps its user: with another one, also a new one of the same name, it would be another operation.
        if let first = call.principal, state.auth.hasLifeEnded(Principal(first.user, at: first.revision)) {
            return first
        }
        return administration.login(of: call.principal?.user ?? user, withCertificate: number % 2 == 0, in: state)
    }

    /// Whether a member with this state allows the read. Records the decision for the check.
    func authorizeRead(of range: KeyRange, by principal: Principal?, in state: CoordinationState) -> Bool {
        let rejection = state.auth.readError(range, principal)
        reads[state.appliedIndex, default: []].append(
            PermissionModel.Read(principal: principal, range: range, rejection: rejection))
        recordRejection(rejection)
        return rejection == nil
    }

    func recordRejection(_ rejection: AuthError?) {
        switch rejection {
        case .permissionDenied: world.marks.hit(.accessDenied)
        case .oldRevision: world.marks.hit(.principalOutdated)
        case .some, nil: break
        }
    }

    // MARK: Checks

    func replay(_ entry: CommittedEntry, _ reference: ReferenceState) {
        if model == nil { model = PermissionModel(reads: reads) }
        if let outcome = entry.outcome, let command = entry.decodeCommand() {
            model?.record(command, index: entry.index, level: reference.state.featureLevel, outcome)
        }
        model?.checkReads(at: entry.index)
    }

    /// R1: no user read or changed anything without permission at that point of the log, and no permitted request was denied.
    func check(against reference: ReferenceState) {
        if let finding = model?.finding { violate(.r1, finding) }
    }
}
