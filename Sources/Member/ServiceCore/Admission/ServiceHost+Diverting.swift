internal import Bytes
internal import Coordination
internal import Determinism
internal import GRPC
internal import Raft
internal import Reactor
internal import Replica

/// Redirects etcd's Go client to the other members. That client assumes etcd's behaviour: a member whose disk fails
/// exits, and an alarm stops all members.
extension ServiceHost {
    /// etcd's Go client retries a write only after `UNAVAILABLE` with this text (`isSafeRetryMutableRPC`), and then
    /// uses its next endpoint. In version 3.4 a login counts as a write too.
    private static let retryText = "there is no connection available"

    /// Makes the client retry until there is a first leader. etcd serves nothing before that, so its client waits
    /// through the start of a cluster. The error "no leader" would end its watches.
    @inline(never)
    func divertBeforeFirstLeader(_ call: Call) throws(RequestError) {
        guard !hasHadLeader, node.raft.leader == nil, call.requiresLeader, call.isOfEtcdGoClient else { return }
        throw RequestError(.unavailable, Self.retryText)
    }

    /// - Parameter write: nil for a read or a stream.
    @inline(never)
    func divertFromOwnAlarm(_ write: UnsafeRawBufferPointer?, _ call: Call) throws(RequestError) {
        guard call.isOfEtcdGoClient, !node.state.alarms.isCorrupt(Alarm.everyone) else { return }
        guard let write else { throw .corruptData }
        try divertWrite(write, call)
    }

    /// - Parameter write: nil for a read or a stream.
    @inline(never)
    func divertWhileLeftBehind(_ write: UnsafeRawBufferPointer?, _ call: Call) throws(RequestError) {
        guard let write else { return }
        try divertWrite(write, call)
        if node.isOutOfSpace { throw RequestError(RequestFailureReason.diskFull) }
    }

    private func divertWrite(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        guard call.isOfEtcdGoClient else { return }
        var digest = StableHash()
        digest.add(Array(message))
        if divertedWrites.divert(digest.value &+ UInt64(call.connectionNumber), at: loop.now) {
            throw RequestError(.unavailable, Self.retryText)
        }
    }
}

/// Detects a redirected write that keeps returning. Its client has no other endpoint, and then gets the error that
/// names the cause.
struct DivertedWrites {
    private static let returnsMax = 10
    /// The client pauses for 25 ms between its attempts.
    private static let pauseMax = Duration.milliseconds(150)
    private static let countMax = 1_024

    private var recent: [UInt64: (returns: Int, at: Instant)] = [:]

    /// Returns whether the write with this digest is to be sent to another member.
    mutating func divert(_ digest: UInt64, at now: Instant) -> Bool {
        let returns = recent.removeValue(forKey: digest).map { now <= $0.at + Self.pauseMax ? $0.returns + 1 : 0 } ?? 0
        guard returns < Self.returnsMax else { return false }
        if recent.count == Self.countMax { recent.removeAll() }
        recent[digest] = (returns, now)
        return true
    }
}
