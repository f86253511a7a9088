internal import PeerTransport
internal import Raft
internal import Replica

/// Entries, snapshots and requests keep their order between members, since each builds on the one before. Heartbeats,
/// votes and acknowledgements are short and may overtake them: a leader whose heartbeats waited behind a long entry would be considered failed.
extension PeerMessage {
    var precedence: FramePrecedence {
        switch self {
        case .raft(let message):
            switch message.body {
            case .append(let append): .inOrder(bytes: append.entries.reduce(0) { $0 + $1.payload.count })
            case .installSnapshot(let chunk, _): .inOrder(bytes: chunk.bytes.count)
            case .preVote, .preVoteReply, .requestVote, .voteReply, .appendAccepted, .appendRejected, .heartbeat,
                .heartbeatReply, .snapshotReply, .timeoutNow, .readRequest, .readReply, .logLost:
                .overtaking
            }
        case .health: .overtaking
        case .forward(let forward): .inOrder(bytes: forward.payloads.reduce(0) { $0 + $1.count })
        case .repairReply(.entries(let run)): .inOrder(bytes: run.entries.reduce(0) { $0 + $1.payload.count })
        case .forwardRejection, .operation, .operationRejection, .registration, .registrationReply, .checkpointReport,
            .knownState, .repairRequest, .repairReply(.unknown):
            .inOrder(bytes: 0)
        }
    }
}
