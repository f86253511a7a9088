internal import MVCC

/// A client with several watches on one stream to one member. If the stream is lost, it resumes them at another member.
struct WatchingClient {
    let index: Int
    var connection: Int?
    var watches: [Watch] = []
    /// It reads no responses before this moment.
    var restsUntil: UInt64 = 0
    /// The last member that it was connected to.
    var lastMember: Int?

    struct Watch {
        let interest: WatchFilter
        let wantsProgress: Bool
        /// The first revision whose events it has not received; 0 for any future one.
        var next: Int64
        /// The current session of this watch; nil while no member serves it.
        var session: Int?
        /// Revisions with received events, used to restart the watch in the past.
        var received: [Int64] = []
    }
}
