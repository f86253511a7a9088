internal import Bytes
internal import Raft

/// Input of one member in a cluster of three. Each item has a two-byte length prefix and is a Raft message from another member, or a tick.
enum RaftTarget {
    static let target = FuzzTarget(
        "raft-messages", "consensus messages that a member receives", seeds: seeds, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let members = [MemberID(1), MemberID(2), MemberID(3)]
        let start = SnapshotMetadata.bootstrap(Configuration(voters: members))
        let recovered = try RecoveredState(hardState: .initial, base: start, entries: [])
        var node = RaftNode(id: members[0], options: Options(), recovered: recovered, seed: UInt64(input.first ?? 0))
        var now: UInt64 = 1_000_000_000
        for payload in payloads(in: input.dropFirst()) {
            now += 1_000_000
            let stamp = ClusterTime(nanoseconds: now)
            var inputs: [Input] = []
            if let message = Message(decoding: Array(payload.dropFirst())) {
                inputs = [.received(message, from: members[1 + Int(payload[0] & 1)])]
            } else {
                inputs = [Input](repeating: .tick, count: 1 + Int(payload.first ?? 0) % 32)
            }
            while !inputs.isEmpty {
                let effects = node.step(inputs.removeFirst(), at: stamp)
                if let persist = effects.persist { inputs.append(.persisted(persist.id)) }
                if let last = effects.apply.last { inputs.append(.applied(through: last.index)) }
            }
        }
    }

    private static func payloads(in bytes: ArraySlice<UInt8>) -> [[UInt8]] {
        Array(bytes).withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            var payloads: [[UInt8]] = []
            while let length = cursor.readBigEndian(UInt16.self) {
                payloads.append(cursor.readBytes(min(Int(length), cursor.count)) ?? [])
            }
            return payloads
        }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let ticks: [UInt8] = [0, 1, 31]
        let messages = PeerMessageTarget.raftMessages().map { framed($0) }
        // The member wins the election in term 1 and receives responses from followers.
        let election =
            ticks + ticks + framed(Message(term: .zero, body: .preVoteReply(granted: true, campaign: Term(1))))
            + framed(Message(term: Term(1), body: .voteReply(granted: true)))
        let followers = PeerMessageTarget.raftMessages().flatMap { framed(Message(term: Term(1), body: $0.body)) }
        return messages.map { [0] + $0 + ticks } + messages.map { [2] + election + $0 + ticks }
            + [[1] + ticks + ticks + messages.flatMap { $0 }, [2] + election + followers + ticks]
    }

    private static func framed(_ message: Message) -> [UInt8] {
        var bytes: [UInt8] = [0]
        message.encode(into: &bytes)
        return [UInt8(bytes.count >> 8), UInt8(bytes.count & 0xFF)] + bytes
    }
}
