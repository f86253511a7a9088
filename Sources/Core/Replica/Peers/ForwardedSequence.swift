/// The last request of a member that a leader appended or rejected in its term. Only later ones are accepted.
struct ForwardedSequence: Hashable, Sendable {
    var incarnationID: UInt64
    var sequence: UInt64

    /// Whether a request with this header is certainly new in this term.
    func precedes(_ header: ProposalHeader) -> Bool {
        if incarnationID == header.incarnationID { return sequence < header.sequence }
        // Once a member has another disk, messages from the old one are ignored.
        let isOfOtherDisk =
            UInt32(truncatingIfNeeded: incarnationID) != UInt32(truncatingIfNeeded: header.incarnationID)
        return isOfOtherDisk || incarnationID < header.incarnationID
    }
}
