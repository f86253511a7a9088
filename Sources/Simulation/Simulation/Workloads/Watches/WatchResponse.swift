internal import MVCC

/// A response of a member on a watch stream.
struct WatchResponse: Sendable {
    enum Body: Sendable {
        /// A watch was created and has this number from now on.
        case created(session: Int, number: Int64)
        /// The client cancelled the watch.
        case canceled(session: Int)
        /// The watch was cancelled because it needs compacted revisions.
        case compacted(number: Int64, floor: Int64)
        /// All events up to the header's revision have been delivered: to this watch or, for −1, to all watches of the stream.
        case progress(number: Int64)
        case changes(number: Int64, [Change])
        /// The member serves no watches.
        case rejected
    }

    var body: Body
    /// The revision in the header.
    var revision: Int64
    /// The compacted revision of the member's store at that time.
    var compacted: Int64
    /// How often there has been a reason to be behind: the stream was full, or the member installed a snapshot.
    var lagReasons: Int
}
