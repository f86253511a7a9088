/// A snapshot transfer to one follower. Chunks are sent one at a time, from the offset that the follower requests.
struct SnapshotTransfer: Hashable, Sendable {
    enum Step: Hashable, Sendable {
        /// The caller is reading the chunk at `offset`. `isRepeat`: the chunk is sent again, because there was no response.
        case reading(isRepeat: Bool)
        /// The chunk was sent this many ticks ago, without a response since.
        case sent(ticks: Int, isRepeat: Bool)
    }

    let metadata: SnapshotMetadata
    let bytes: UInt64
    var offset: UInt64 = 0
    var step = Step.reading(isRepeat: false)

    /// Whether to continue the transfer at `wanted`, the offset that a follower's response requests.
    ///
    /// A request for the current chunk or an earlier one may be a duplicate from the network. If each duplicate caused another chunk,
    /// each chunk would cause another response, and the copies would never end.
    /// A follower that has to start again is recognised once a chunk was sent again after a timeout.
    func follows(_ wanted: UInt64) -> Bool {
        switch step {
        case .reading, .sent(ticks: _, isRepeat: false): wanted > offset
        case .sent(ticks: _, isRepeat: true): wanted != offset
        }
    }
}
