internal import Coordination
internal import Raft
internal import Replica

/// Messages between members, without the frames around them.
enum PeerMessageTarget {
    static let target = FuzzTarget("peer-messages", "messages between members", seeds: seeds, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        guard let message = input.withUnsafeBytes({ PeerMessage(decoding: $0) }) else { return }
        let written = encoded(message)
        let again = written.withUnsafeBytes { PeerMessage(decoding: $0) }
        try require(again == message, "a message that was read and written is the same")
        try require(encoded(message) == written, "a message has one encoding")
    }

    private static func encoded(_ message: PeerMessage) -> [UInt8] {
        var bytes: [UInt8] = []
        message.encode(into: &bytes)
        return bytes
    }

    static func raftMessages() -> [Message] {
        let configuration = Configuration(
            voters: [MemberID(1), MemberID(2), MemberID(3)],
            addresses: [.init(member: MemberID(1), peerURLs: ["http://127.0.0.1:2380"])])
        let (stamp, one, two) = (ClusterTime(nanoseconds: 5), LogIndex(1), LogIndex(2))
        let entries = [
            Entry(index: one, term: Term(1), stamp: stamp, kind: .noOperation, payload: []),
            Entry(index: two, term: Term(2), stamp: stamp, kind: .command, payload: [1, 1, 0]),
            Entry(
                index: LogIndex(3), term: Term(2), stamp: stamp, kind: .configuration,
                payload: ConfigurationEntry(configuration).encoded),
        ]
        let snapshot = SnapshotMetadata(index: two, term: Term(2), stamp: stamp, configuration: configuration)
        let read = ReadID(origin: 1, number: 2)
        let bodies: [Message.Body] = [
            .preVote(lastIndex: two, lastTerm: Term(1)), .preVoteReply(granted: true, campaign: Term(2)),
            .requestVote(lastIndex: two, lastTerm: Term(1), isTransfer: true), .voteReply(granted: true),
            .append(
                .init(previousIndex: .zero, previousTerm: .zero, commit: one, stamp: stamp, entries: entries)),
            .appendAccepted(match: two),
            .appendRejected(.init(previousIndex: two, hintIndex: one, hintTerm: Term(1))),
            .heartbeat(commit: one, stamp: stamp, round: 3), .heartbeatReply(round: 3),
            .installSnapshot(SnapshotChunk(metadata: snapshot, offset: 0, bytes: [1], isLast: true), stamp: stamp),
            .snapshotReply(index: two, snapshotTerm: Term(2), offset: 1), .timeoutNow(stamp: stamp),
            .readRequest([read]), .readReply([read], index: two), .readReply([], index: nil),
            .logLost(end: LogEnd(Term(1), one)),
        ]
        return bodies.map { Message(term: Term(2), body: $0) }
    }

    @Sendable
    static func seeds() -> [[UInt8]] {
        let header = ProposalHeader(origin: MemberID(4), incarnationID: 3, sequence: 9)
        let change = MembershipChange([.promote(MemberID(4)), .update(MemberID(4), peerURLs: ["http://a:1"])])
        let attributes = MemberAttributes(
            id: 7, incarnation: MemberIncarnation(storeID: 1, number: 2, nonce: 3), name: "m", clientURLs: ["http://m"],
            featureLevel: 1, version: "1")
        let run = EntryRun(
            after: LogEnd(Term(3), LogIndex(9)),
            [Entry(index: LogIndex(10), term: Term(4), stamp: .zero, kind: .command, payload: [1, 2])])
        var health = HealthReport()
        (health.heard, health.reached) = ([MemberID(2), MemberID(3)], [MemberID(2)])
        health.move = LeaderMove(from: MemberID(1), to: MemberID(2), term: Term(7), reason: .slowDisk)
        let messages: [PeerMessage] = [
            .forward(Forward(term: Term(2), payloads: [header.payload(with: [1, 1, 0])])),
            .forwardRejection(ForwardError(term: Term(2), incarnationID: 3, sequences: [9, 10])),
            .operation(ForwardedOperation(term: Term(7), header: header, operation: .change(change))),
            .operation(ForwardedOperation(term: Term(7), header: header, operation: .transfer(to: nil))),
            .operationRejection(
                OperationError(term: Term(7), incarnationID: 3, sequence: 9, reason: .peerURLTaken(by: MemberID(4)))),
            .registration(MemberRegistration(attributes, isFresh: true, restoredState: 8)),
            .registrationReply(RegistrationReply(storeID: 9, decision: .recorded(Term(4)))),
            .repairRequest(RepairRequest(wanted: LogEnd(Term(2), LogIndex(7)))), .repairReply(.entries(run)),
            .health(health),
        ]
        return (messages + raftMessages().map { .raft($0) }).map { encoded($0) }
    }
}
