internal import Coordination
internal import EtcdAPI
internal import MVCC
internal import Protobuf

/// Changes as etcd's events. Each is encoded once for all watchers of a revision that want it in the same form.
struct EncodedChanges {
    /// Events encoded either with or without the previous key-value pair.
    private struct Form {
        var events: [[UInt8]?]
        /// The selection of the last watcher, which is usually that of the next one too.
        var places: [Int] = []
        var joined: [UInt8] = []
    }

    private var changes: [Change] = []
    private var bare = Form(events: [])
    private var full = Form(events: [])
    private var audiences: [Int: PartitionFollower.Audience] = [:]
    /// How many events have been encoded.
    private(set) var encodings = 0

    /// Sets the changes to encode. The next watcher usually has the same ones. This is detected quickly, because both arrays share their storage.
    mutating func begin(_ next: [Change]) {
        guard next != changes else { return }
        changes = next
        bare = Form(events: Array(repeating: nil, count: next.count))
        full = bare
        audiences = [:]
    }

    /// The places of the changes that concern one worker of a partition group.
    mutating func places(_ places: [Int], for follower: PartitionFollower) -> [Int] {
        places.filter { place in
            if audiences[place] == nil { audiences[place] = follower.audience(of: changes[place]) }
            return follower.isIn(audiences[place] ?? .all)
        }
    }

    /// The events at these places, concatenated.
    mutating func events(at places: [Int], withPrevious wantsPrevious: Bool) -> [UInt8] {
        if wantsPrevious, full.places == places { return full.joined }
        if !wantsPrevious, bare.places == places { return bare.joined }
        let joined = places.count == 1 ? event(places[0], withPrevious: wantsPrevious) : join(places, wantsPrevious)
        if wantsPrevious {
            (full.places, full.joined) = (places, joined)
        } else {
            (bare.places, bare.joined) = (places, joined)
        }
        return joined
    }

    private mutating func join(_ places: [Int], _ wantsPrevious: Bool) -> [UInt8] {
        var joined: [UInt8] = []
        for place in places { joined += event(place, withPrevious: wantsPrevious) }
        return joined
    }

    mutating func event(_ place: Int, withPrevious wantsPrevious: Bool) -> [UInt8] {
        if let known = wantsPrevious ? full.events[place] : bare.events[place] { return known }
        let made = Self.encode(changes[place], withPrevious: wantsPrevious)
        encodings += 1
        if wantsPrevious { full.events[place] = made } else { bare.events[place] = made }
        return made
    }

    static func encode(_ change: Change, withPrevious wantsPrevious: Bool) -> [UInt8] {
        let previous = wantsPrevious ? change.previous.map(EtcdAPI.KeyValue.init) : nil
        let event = Event(
            type: change.kind == .put ? .put : .delete, kv: EtcdAPI.KeyValue(change.current), prevKV: previous)
        var bytes: [UInt8] = []
        WatchResponse.encodeEvent(event, to: &bytes)
        return bytes
    }

    /// Concatenates events into pieces of at most `bytesMax`. A longer event is a piece of its own.
    static func join(_ events: [[UInt8]], bytesMax: Int) -> [[UInt8]] {
        var pieces: [[UInt8]] = []
        for event in events {
            if let last = pieces.indices.last, pieces[last].count + event.count <= bytesMax {
                pieces[last] += event
            } else {
                pieces.append(event)
            }
        }
        return pieces
    }
}
