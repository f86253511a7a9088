internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica
package import ServiceCore

/// holdfast.v1.Partitions.
package final class PartitionsService: Service {
    unowned let member: ServiceHost
    let loads: LoadTracker
    var recent = RecentGroups()

    package init(_ member: ServiceHost) { (self.member, loads) = (member, LoadTracker(member)) }

    package func everySecond() {
        loads.everySecond()
        recent = RecentGroups()
    }

    package func stop() { loads.stop() }

    package var routes: [Route] {
        [
            Route(.partitionsConfigure, configure), Route(.partitionsUpdate, update), Route(.partitionsJoin, join),
            Route(.partitionsConsume, consume), Route(.partitionsDecide, decide),
            Route(.partitionsRelease) { [self] request, call throws(RequestError) in
                try change(request.group, try release(request), with: request.transaction, call)
            },
            Route(.partitionsRemove) { [self] request, call throws(RequestError) in
                try change(request.group, .remove, with: request.transaction, call)
            },
            .encoded(.partitionsReport, report),
            Route(.partitionsLoads) { [self] request, call throws(RequestError) in try read(.loads, request, call) },
            Route(.partitionsTable) { [self] request, call throws(RequestError) in
                try read(.table(member: request.member), request, call)
            },
            Route(.partitionsPlan) { [self] request, call throws(RequestError) in try read(.plan, request, call) },
            Route(.partitionsFind) { [self] request, call throws(RequestError) in
                try read(
                    request.partitions.isEmpty ? .key(request.key) : .partitions(request.partitions), request, call)
            },
        ]
    }

    private func configure(_ request: ConfigurePartitionsRequest, _ call: Call) throws(RequestError) {
        var wanted = request.settings ?? PartitionSettingsMessage()
        wanted.consumers = nil
        guard let settings = PartitionSettings(wanted.encoded()) else {
            throw RequestError(.invalidArgument, "holdfast: \(StoredReason.text(of: PartitionSettings.requirements))")
        }
        try change(request.group, .configure(settings), with: request.transaction, call)
    }

    private func update(_ request: UpdatePartitionsRequest, _ call: Call) throws(RequestError) {
        guard let update = PartitionUpdate((request.update ?? PartitionUpdateMessage()).encoded()) else {
            let names = PartitionUpdate.Setting.allCases.map(\.rawValue).joined(separator: ", ")
            throw RequestError(
                .invalidArgument,
                "holdfast: \(StoredReason.text(of: PartitionSettings.requirements)); names and the note can have \(PartitionLimits.textBytesMax) bytes; clear can name only \(names)"
            )
        }
        try change(request.group, .update(update), with: [], call)
    }

    private func join(_ request: JoinPartitionsRequest, _ call: Call) throws(RequestError) {
        let action = try joining(request.member, lease: request.lease, waits: request.wait)
        try change(request.group, action, with: request.transaction, call)
    }

    private func consume(_ request: JoinConsumersRequest, _ call: Call) throws(RequestError) {
        let topic = try Topic(named: request.topic)
        guard let consumes = ConsumerJoin(topic, partitions: Int(request.partitions), key: Array(request.key.utf8))
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a consumer group must have 1 to \(TopicLimits.consumersMax) partitions; the name of its key can have \(TopicLimits.nameBytesMax) bytes, none of them zero"
            )
        }
        let action = try joining(request.member, lease: request.lease, waits: request.wait)
        guard var command = PartitionCommand(Array(request.group.utf8), action) else { throw .partitionGroup }
        command.consumes = consumes
        try member.write(.registry(.partitions(command), nil), call)
    }

    private func joining(_ message: PartitionMemberMessage?, lease: Int64, waits: Bool) throws(RequestError)
        -> PartitionCommand.Action
    {
        guard let member = PartitionMember((message ?? PartitionMemberMessage()).encoded()) else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a worker must have a name; name and zone can have \(PartitionLimits.textBytesMax) bytes, metadata \(PartitionLimits.metadataBytesMax) bytes, process \(PartitionLimits.processBytesMax) bytes, and the maximum weight is \(PartitionLimits.weightMax)"
            )
        }
        return waits ? .succeed(member, LeaseID(lease)) : .join(member, LeaseID(lease))
    }

    private func decide(_ request: DecidePartitionsRequest, _ call: Call) throws(RequestError) {
        guard let decision = PartitionDecision((request.decision ?? PartitionDecisionMessage()).encoded()) else {
            throw RequestError(
                .invalidArgument, "holdfast: a decision must have a plan and a verdict, and its note must be short")
        }
        try change(request.group, .decide(decision), with: request.transaction, call)
    }

    private func change(
        _ group: String, _ action: PartitionCommand.Action, with transaction: [UInt8], _ call: Call
    ) throws(RequestError) {
        guard let command = PartitionCommand(Array(group.utf8), action) else { throw .partitionGroup }
        try member.write(.registry(.partitions(command), try member.attachedTransaction(transaction)), call)
    }

    private func report(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        let request: ReportLoadsRequest = try ServiceHost.decode(message)
        let group = Array(request.group.utf8)
        guard PartitionLimits.isGroup(group) else { throw .partitionGroup }
        try member.requireWritable([PartitionGroup.range(of: group).key], call)
        try loads.admit(request, bytes: message.count)
        call.memberFacts.sendToPeers(loadReport: message)
        var response = PartitionsResponse()
        response.header = member.header()
        call.respond(response.encoded())
    }

    private func release(_ request: ReleasePartitionsRequest) throws(RequestError) -> PartitionCommand.Action {
        let member = Revision(request.member)
        if request.leave { return .leave(member: member) }
        guard request.partitions.count == request.epochs.count,
            request.partitions.count <= PartitionLimits.partitionsMax,
            request.partitions.allSatisfy({ $0 < UInt64(PartitionLimits.partitionsMax) })
        else {
            throw RequestError(
                .invalidArgument, "holdfast: each partition to release needs its epoch, and must be listed once")
        }
        return .release(
            member: member, zip(request.partitions, request.epochs).map { PartitionGrant(Int($0), epoch: Revision($1)) }
        )
    }

    private func read(
        _ subject: PartitionRead.Subject, _ request: PartitionsRequest, _ call: Call
    ) throws(RequestError) {
        let group = Array(request.group.utf8)
        guard PartitionLimits.isGroup(group) else { throw .partitionGroup }
        let read = PartitionRead(group: group, subject: subject)
        member.list(call) { [unowned self] () throws(RequestError) in try respond(read, call) }
    }
}

extension RequestError {
    fileprivate static let partitionGroup = Self(
        .invalidArgument, "holdfast: a group name must have 1 to \(PartitionLimits.textBytesMax) bytes and no /")
}
