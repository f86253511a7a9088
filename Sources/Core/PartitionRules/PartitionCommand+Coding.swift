internal import Bytes
internal import MVCC
package import Registries

/// The format: the group's name, a byte for the action, and the action's parameters. A ``ConsumerJoin`` precedes the action, with a byte of its own.
extension PartitionCommand {
    private enum Kind: UInt8 {
        case configure = 1
        case remove = 2
        case join = 3
        case release = 4
        case leave = 5
        case decide = 6
        case propose = 7
        case succeed = 8
        case update = 9
        case consumes = 10
    }

    package func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(group)
        if let consumes {
            bytes.append(Kind.consumes.rawValue)
            consumes.encode(to: &bytes)
        }
        switch action {
        case .configure(let settings):
            bytes.append(Kind.configure.rawValue)
            bytes.appendLengthPrefixed(settings.encoded)
        case .update(let update):
            bytes.append(Kind.update.rawValue)
            bytes.appendLengthPrefixed(update.encoded)
        case .remove: bytes.append(Kind.remove.rawValue)
        case .join(let member, let lease):
            bytes.append(Kind.join.rawValue)
            bytes.appendLengthPrefixed(member.encoded)
            bytes.appendBigEndian(lease.rawValue)
        case .succeed(let member, let lease):
            bytes.append(Kind.succeed.rawValue)
            bytes.appendLengthPrefixed(member.encoded)
            bytes.appendBigEndian(lease.rawValue)
        case .release(let member, let grants):
            bytes.append(Kind.release.rawValue)
            bytes.append(signed: member.number)
            bytes.appendVarint(UInt64(grants.count))
            for grant in grants {
                bytes.appendVarint(UInt64(grant.partition))
                bytes.append(signed: grant.epoch.number)
            }
        case .leave(let member):
            bytes.append(Kind.leave.rawValue)
            bytes.append(signed: member.number)
        case .decide(let decision):
            bytes.append(Kind.decide.rawValue)
            bytes.appendLengthPrefixed(decision.encoded)
        case .propose(let plan):
            bytes.append(Kind.propose.rawValue)
            bytes.appendLengthPrefixed(plan.encoded)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let group = try reader.bytes()
        var (kind, consumes) = (Kind(rawValue: try reader.byte()), ConsumerJoin?.none)
        if kind == .consumes { (consumes, kind) = (try ConsumerJoin(&reader), Kind(rawValue: try reader.byte())) }
        guard let command = Self(group, try Self.action(kind, &reader)), consumes == nil || command.joining != nil
        else { throw CommandReader.Malformed() }
        self = command
        self.consumes = consumes
    }

    private static func action(_ kind: Kind?, _ reader: inout CommandReader) throws(CommandReader.Malformed) -> Action {
        switch kind {
        case .configure:
            guard let settings = PartitionSettings(try reader.bytes()), settings.consumers == nil else {
                throw CommandReader.Malformed()
            }
            return .configure(settings)
        case .update:
            guard let update = PartitionUpdate(try reader.bytes()) else { throw CommandReader.Malformed() }
            return .update(update)
        case .remove: return .remove
        case .join:
            guard let member = PartitionMember(try reader.bytes()) else { throw CommandReader.Malformed() }
            return .join(member, try reader.lease())
        case .succeed:
            guard let member = PartitionMember(try reader.bytes()) else { throw CommandReader.Malformed() }
            return .succeed(member, try reader.lease())
        case .release:
            let member = Revision(try reader.signed())
            let count = try reader.varint()
            guard count <= UInt64(PartitionLimits.partitionsMax) else { throw CommandReader.Malformed() }
            var grants: [PartitionGrant] = []
            for _ in 0..<count {
                let partition = try reader.varint()
                guard partition < UInt64(PartitionLimits.partitionsMax) else { throw CommandReader.Malformed() }
                grants.append(PartitionGrant(Int(partition), epoch: Revision(try reader.signed())))
            }
            return .release(member: member, grants)
        case .leave: return .leave(member: Revision(try reader.signed()))
        case .decide:
            guard let decision = PartitionDecision(try reader.bytes()) else { throw CommandReader.Malformed() }
            return .decide(decision)
        case .propose:
            guard let plan = LoadPlan(try reader.bytes()) else { throw CommandReader.Malformed() }
            return .propose(plan)
        case .consumes, nil: throw CommandReader.Malformed()
        }
    }
}
