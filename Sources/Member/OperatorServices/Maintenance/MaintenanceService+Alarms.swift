internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import Protobuf
internal import Replica
internal import ServiceCore

/// etcdserverpb.Maintenance/Alarm.
extension MaintenanceService {
    func alarm(_ request: AlarmRequest, _ call: Call) throws(RequestError) {
        switch request.action {
        case .get:
            member.read(call) { [unowned self] () throws(RequestError) in respondAlarms(request.alarm, call) }
        case .activate, .deactivate:
            try member.requireRoot(call)
            guard let kind = Alarm.Kind(request.alarm) else {
                throw RequestError(.invalidArgument, "holdfast: alarm must be NOSPACE or CORRUPT")
            }
            let change = AlarmChange(Alarm(member: request.memberID, kind: kind), isRaised: request.action == .activate)
            try member.write(.alarm(change), call)
        default: throw RequestError(.invalidArgument, "holdfast: action must be GET, ACTIVATE or DEACTIVATE")
        }
    }

    private func respondAlarms(_ wanted: AlarmType, _ call: Call) {
        let raised = member.node.state.alarms.raised.map { AlarmMember($0.alarm) }
        let alarms = raised.filter { wanted == .none || $0.alarm == wanted }
        call.respond(AlarmResponse(header: member.header(), alarms: alarms).encoded())
    }
}

extension Alarm.Kind {
    init?(_ type: AlarmType) {
        switch type {
        case .noSpace: self = .noSpace
        case .corrupt: self = .corrupt
        default: return nil
        }
    }
}
