internal import Bytes
internal import Coordination
internal import GRPC
internal import HoldfastAPI
internal import Protobuf
internal import Reactor
internal import Replica
package import ServiceCore

/// holdfast.v1.Unique.
package final class UniqueService: Service {
    unowned let member: ServiceHost
    /// Changes of policies whose claims are being scanned.
    var policyChanges: [PolicyChange] = []
    /// The namespaces that calls of this member have locked, or may have.
    var standstills: [Standstill] = []
    private(set) lazy var conversions = ConversionDriver(member)
    private(set) lazy var sweepWaiters = SweepWaiters(member)

    /// How often a change is prepared if its policy is replaced each time before the change is applied.
    private static let attemptsMax = 10

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.uniqueChange) { [self] request, call throws(RequestError) in
                try changeClaims(request, attempts: 0, call)
            },
            Route(.uniqueAllocate, allocate),
            Route(.uniqueRemove, remove),
            Route(.uniqueFind) { [self] request, call throws(RequestError) in
                try read(serializable: request.serializable, call) { [unowned self] () throws(RequestError) in
                    try find(request, call)
                }
            },
            Route(.uniqueList) { [self] request, call throws(RequestError) in
                try read(serializable: request.serializable, call) { [unowned self] () throws(RequestError) in
                    try list(request, call)
                }
            },
            Route(.uniqueNamespaces) { [self] request, call throws(RequestError) in
                member.list(call) { [unowned self] () throws(RequestError) in try listNamespaces(request, call) }
            },
            Route(.uniqueDefine) { [self] request, call throws(RequestError) in
                member.read(call) { [unowned self] () throws(RequestError) in try define(request, call) }
            },
            Route(.uniqueUpdate) { [self] request, call throws(RequestError) in
                member.read(call) { [unowned self] () throws(RequestError) in try update(request, call) }
            },
        ]
    }

    package func cancelled(_ call: Call) {
        policyChanges.removeAll { $0.call == call }
        endStandstills { $0 == call }
    }

    package func everySecond() {
        conversions.everySecond()
        sweepWaiters.everySecond()
        endStandstills { call in
            !policyChanges.contains { $0.call == call } && member.pending[call.requestID.number] == nil
        }
    }

    // MARK: Reads

    private func read(
        serializable: Bool, _ call: Call, _ body: @escaping () throws(RequestError) -> Void
    ) throws(RequestError) {
        if serializable { try member.listLocally(call, body) } else { member.list(call, body) }
    }

    /// Rejects the call if the caller may not read the claims. If their owners are hidden from it, returns its user and the reason.
    private func restriction(in namespace: String, _ call: Call) throws(RequestError) -> (
        user: [UInt8], error: RequestError
    )? {
        guard member.isAuthEnabled else { return nil }
        let (range, principal) = (ClaimReader.claims(in: namespace), try member.principal(of: call))
        try member.requirePermission(call) { $0.readError(range, $1) }
        return member.hiddenKeysError(range, principal).map { (principal?.user.utf8 ?? [], $0) }
    }

    private var reader: ClaimReader {
        let state = member.node.state
        return ClaimReader(
            view: state.view, time: state.time, now: member.node.clusterTime(at: member.loop.now),
            sliceMax: Int64(member.slice(.max)))
    }

    private func find(_ request: FindClaimsRequest, _ call: Call) throws(RequestError) {
        let restriction = try restriction(in: request.namespace, call)
        var response = try reader.find(request)
        for place in response.claims.indices {
            guard let restriction, !response.claims[place].owner.utf8.elementsEqual(restriction.user) else { continue }
            response.claims[place].owner = ""
        }
        response.header = member.header()
        call.respond(response.encoded())
    }

    private func list(_ request: ListClaimsRequest, _ call: Call) throws(RequestError) {
        if let restriction = try restriction(in: request.namespace, call),
            !request.owner.utf8.elementsEqual(restriction.user)
        {
            throw restriction.error
        }
        var response = try reader.list(request)
        response.header = member.header()
        call.respond(response.encoded())
    }

    private func listNamespaces(_ request: NamespacesRequest, _ call: Call) throws(RequestError) {
        let range = ClaimReader.range(of: request)
        if !request.name.isEmpty { try member.requireReadable(range, call) }
        var response = reader.namespaces(in: request.name.isEmpty ? try member.readableParts(of: range, call) : [range])
        response.header = member.header()
        call.respond(response.encoded())
    }

    // MARK: Changes

    private func changeClaims(
        _ request: ChangeClaimsRequest, attempts: Int, _ call: Call
    ) throws(RequestError) {
        let transaction = try member.attachedTransaction(request.transaction)
        let view = member.node.state.view
        switch try ClaimPlan(request.changes, in: view) {
        case .steps(let steps):
            let command = Command.registry(.unique(try command(steps, request)), transaction)
            let hasOneCode = steps.contains { if case .claimFree = $0.action { !$0.lookalikes.isEmpty } else { false } }
            try member.write(command, requested: request, call) { [unowned self] outcome throws(RequestError) in
                // The policy was replaced between the preparation and the entry, or the only random code is taken.
                if case .success(.rejected(let rejection)) = outcome.result,
                    rejection.code == .stalePolicy || rejection.code == .taken && hasOneCode,
                    attempts + 1 < Self.attemptsMax
                {
                    return try changeClaims(request, attempts: attempts + 1, call)
                }
                try member.respond(outcome, call)
            }
        case .rejected(let rejection):
            // This member may not have applied the current policy yet.
            guard attempts > 0 else {
                return member.read(call) { [unowned self] () throws(RequestError) in
                    try changeClaims(request, attempts: 1, call)
                }
            }
            // Clients without permission to claim the values must not learn what is defined for them.
            try member.requireWritable(request.changes.map { $0.subject(in: view) }, call)
            guard member.isRetry(call) else { throw RequestError(rejection) }
            // This is a retry whose first attempt ran under another policy. Propose an empty change, which returns the
            // stored result of that attempt.
            try member.write(.registry(.unique(.change([])), nil), requested: request, call)
        }
    }

    private func remove(_ request: RemoveNamespaceRequest, _ call: Call) throws(RequestError) {
        member.read(call) { [unowned self] () throws(RequestError) in
            let name = Array(request.name.utf8)
            guard ClaimName.isNamespace(name) else {
                throw RequestError(RegistryError(.notFound, "there is no such namespace"))
            }
            try member.write(.registry(.unique(.remove(namespace: name, isForced: request.force)), nil), call)
        }
    }

    private func command(
        _ steps: [ClaimStep], _ request: ChangeClaimsRequest
    ) throws(RequestError) -> UniqueCommand {
        guard !request.outcomeTopic.isEmpty else { return .change(steps) }
        guard request.transaction.isEmpty else {
            throw RequestError(
                .invalidArgument, "holdfast: transaction cannot be used when the outcome is published")
        }
        return .submit(steps, outcome: try Topic(named: request.outcomeTopic))
    }

    private func allocate(
        _ request: AllocateRequest, _ call: Call
    ) throws(RequestError) {
        let sequence = Array(request.sequence.utf8)
        guard ClaimName.isNamespace(sequence) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a sequence name must have 1 to \(UniqueLimits.namespaceBytesMax) letters, digits, '.', '_' and '-'"
            )
        }
        let command = UniqueCommand.allocate(sequence: sequence, count: max(request.count, 1))
        try member.write(.registry(.unique(command), member.attachedTransaction(request.transaction)), call)
    }
}
