internal import Raft

/// An input of a single member.
enum MemberInput: Hashable, Sendable {
    /// The election timeout expires: a leader steps down, any other member campaigns.
    case timeOut
    /// The leader has to send heartbeats.
    case heartbeat
    /// The oldest disk write completes.
    case persist
    /// The member stops, loses what was not durable, and restarts.
    case crash
    case propose
    case change(ConfigurationChange)
    case receive(Message, from: MemberID)
}
