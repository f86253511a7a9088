internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Replica
internal import ServiceCore

/// A read of a partition group.
struct PartitionRead {
    enum Subject {
        /// The table, with the fencing tokens of this worker.
        case table(member: Int64)
        case plan
        case loads
        case partitions([UInt64])
        /// The partition to which a key belongs.
        case key([UInt8])
    }

    var group: [UInt8]
    var subject: Subject
}

extension PartitionsService {
    func respond(_ read: PartitionRead, _ call: Call) throws(RequestError) {
        try member.requireReadable(PartitionGroup.range(of: read.group), call)
        let store = member.node.state.view
        guard let found = recent.read(read.group, in: store, featureLevel: member.node.state.featureLevel) else {
            throw RequestError(RegistryError(.notFound, "there is no group of partitions of this name"))
        }
        let group = found.group
        switch read.subject {
        case .table(let number):
            var response = try table(read.group, group)
            for (place, block) in response.blocks.enumerated() {
                response.blocks[place].fences = PartitionTokens.texts(of: number, in: block, of: read.group)
            }
            call.respond(response.encoded())
        case .plan: call.respond(response(found.plan, of: group).encoded())
        case .loads: call.respond(response(loads.summary(of: read.group, group)).encoded())
        case .key where !group.routesKeys:
            throw RequestError(
                .failedPrecondition,
                "holdfast: a key has no known partition in this consumer group: it divides its messages by offset, or no consumer has joined it at feature level 7"
            )
        case .key(let key): call.respond(try places([group.partition(of: key)], read.group, found).encoded())
        case .partitions(let numbers):
            call.respond(try places(numbers.map { Int(clamping: $0) }, read.group, found).encoded())
        }
    }

    private func table(_ name: [UInt8], _ group: PartitionGroup) throws(RequestError) -> PartitionTableResponse {
        var response = PartitionTableResponse()
        response.header = member.header()
        response.prefix = PartitionGroup.range(of: name).key
        do throws(ProtobufError) {
            response.settings = try PartitionSettingsMessage(decoding: group.settings.encoded)
            response.numbers = group.members.map(\.number.number)
            for member in group.members {
                response.members.append(try PartitionMemberMessage(decoding: member.encoded))
            }
            for block in group.blocks { response.blocks.append(try PartitionBlockMessage(decoding: block)) }
            if let decision = group.decision {
                response.decision = try PartitionDecisionMessage(decoding: decision.encoded)
            }
        } catch {
            throw self.member.unexpected("a record of the group cannot be decoded: \(error)")
        }
        return response
    }

    private func response(_ summary: LoadSummary) -> PartitionLoadsResponse {
        var response = PartitionLoadsResponse()
        response.header = member.header()
        response.partitions = summary.loads.map { UInt64($0.partition) }
        response.loadsMilli = summary.loads.map { PartitionLoadMessage.milli($0.load) }
        response.hot = summary.hotKeys.map { hot in
            var message = PartitionLoadMessage()
            (message.partition, message.loadMilli) = (UInt32(hot.partition), PartitionLoadMessage.milli(hot.load))
            (message.keys, message.keyLoadsMilli) = ([hot.key], [message.loadMilli])
            return message
        }
        return response
    }

    private func response(_ plan: PartitionPlan, of group: PartitionGroup) -> PartitionPlanResponse {
        var response = PartitionPlanResponse()
        (response.header, response.plan) = (member.header(), plan.id)
        let names = Dictionary(group.members.map { ($0.number, String(decoding: $0.name, as: UTF8.self)) }) { $1 }
        response.moves = plan.moves.map { move in
            var message = PartitionMoveMessage()
            message.partition = UInt32(move.partition)
            (message.from, message.to) = (names[move.from] ?? "", names[move.to] ?? "")
            message.reason = "\(move.reason)"
            return message
        }
        return response
    }

    private func places(_ partitions: [Int], _ name: [UInt8], _ found: RecentGroups.Read) throws(RequestError)
        -> FindPartitionsResponse
    {
        let group = found.group
        guard partitions.count <= PartitionRead.partitionsMax,
            partitions.allSatisfy(group.partitions.indices.contains)
        else {
            throw RequestError(
                .outOfRange,
                "holdfast: the group has \(group.partitions.count) partitions; request existing ones, at most \(PartitionRead.partitionsMax) at a time"
            )
        }
        var response = FindPartitionsResponse()
        response.header = member.header()
        let (plan, summary) = (found.plan, loads.summary(of: name, group))
        for partition in partitions {
            let place = group.partitions[partition]
            var message = PartitionPlaceMessage()
            (message.partition, message.epoch) = (UInt32(partition), place.epoch.number)
            message.owner = partitionMember(place.owner, of: group)
            if message.owner != nil {
                message.fence = PartitionTokens.text(ofPartition: partition, in: name, epoch: message.epoch)
            }
            message.standbys = place.standbys.compactMap { partitionMember($0, of: group) }
            message.explanation = group.explanation(of: partition, by: plan) + summary.explanation(of: partition)
            response.places.append(message)
        }
        return response
    }

    private func partitionMember(_ number: Revision, of group: PartitionGroup) -> PartitionMemberMessage? {
        guard let member = group.members.first(where: { $0.number == number }) else { return nil }
        return try? PartitionMemberMessage(decoding: member.encoded)
    }
}

extension PartitionRead {
    /// Maximum number of partitions in one request. The table has all of them.
    static let partitionsMax = 16
}
