internal import EtcdAPI

/// A change of a key.
public enum WatchEvent: Hashable, Sendable {
    case put(KeyValue, previous: KeyValue?)
    case deleted(Key, at: Revision, previous: KeyValue?)

    public var key: Key {
        switch self {
        case .put(let keyValue, _): keyValue.key
        case .deleted(let key, _, _): key
        }
    }

    public var revision: Revision {
        switch self {
        case .put(let keyValue, _): keyValue.modified
        case .deleted(_, let revision, _): revision
        }
    }

    var isDeletion: Bool { if case .deleted = self { true } else { false } }

    init?(_ event: Event) {
        guard let keyValue = event.kv else { return nil }
        let previous = event.prevKV.map(KeyValue.init)
        self =
            event.type == .delete
            ? .deleted(Key(keyValue.key), at: Revision(keyValue.modRevision), previous: previous)
            : .put(KeyValue(keyValue), previous: previous)
    }
}
