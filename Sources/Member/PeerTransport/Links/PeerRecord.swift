/// The data about one peer, independent of its links. The links share it, so that counting a frame needs no lookup.
final class PeerRecord {
    var counters = LinkCounters()
}
