/// An operation or an observation of a client that uses the library. All workloads except `register` and `lock` record these.
public struct WorkloadEvent: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case wrote(key: String, value: String, revision: Int64)
        /// This value was certainly not written.
        case rejected(key: String, value: String, reason: String)
        /// It is unknown whether this value was written.
        case writeUnknown(key: String, value: String, reason: String)
        /// A watch delivered this event.
        case reported(key: String, value: String, revision: Int64)
        /// The sum of all accounts.
        case summed(Int, revision: Int64)
        /// See ``ListTransaction``.
        case transacted(ListTransaction)
        /// The elements of a set, sorted by name.
        case listed(set: String, [String], revision: Int64)
        /// The client owned this resource with this fencing token, from the start of the event to its end.
        case held(String, token: Int64)
        /// A lookup returned the owner's fencing token; 0 if there was no owner.
        case found(String, token: Int64)
        /// A lease was granted or renewed with this TTL.
        case renewed(lease: String, milliseconds: Int)
        /// A topic accepted a message. The offset is nil if only the success is known.
        case published(String, offset: Int64?)
        /// An object was deleted in the version of revision `since`. If `revision` is nil, the outcome is unknown.
        case deleted(key: String, since: Int64, revision: Int64?)
        /// A client's copy contained these objects, sorted by name. It was either just read or is kept up to date by a watch.
        case copied([StoredVersion], revision: Int64, isRead: Bool)
        /// An operation whose result a workload has checked itself, or that has failed.
        case checked(String, succeeded: Bool)
        /// Such a check has found that the invariant with this identifier does not hold.
        case violated(invariant: String, finding: String)
    }

    /// The client's number, from 1.
    public var client: Int
    /// Nanoseconds since the start of the run.
    public var start: UInt64
    public var end: UInt64
    public var kind: Kind

    public init(client: Int, start: UInt64, end: UInt64, _ kind: Kind) {
        (self.client, self.start, self.end, self.kind) = (client, start, end, kind)
    }

    /// How the operation ended; nil for observations that are not operations.
    var ending: Span.Ending? {
        switch kind {
        case .wrote, .summed, .listed, .found, .renewed, .published: .responded
        case .transacted(let transaction):
            switch transaction.ending {
            case .committed, .conflicted: .responded
            case .failed: .failed
            case .unknown: .unknown
            }
        case .deleted(_, _, let revision): revision == nil ? .unknown : .responded
        case .copied(_, _, let isRead): isRead ? .responded : nil
        case .rejected: .failed
        case .writeUnknown: .unknown
        case .checked(_, let succeeded): succeeded ? .responded : .failed
        case .reported, .held, .violated: nil
        }
    }

    /// Whether the event has its own revision if it took effect.
    var isWrite: Bool {
        switch kind {
        case .wrote, .rejected, .writeUnknown, .deleted: true
        case .transacted(let transaction): !transaction.appendings.isEmpty
        case .reported, .summed, .listed, .held, .found, .renewed, .published, .copied, .checked, .violated: false
        }
    }

    /// Whether a write was acknowledged.
    var wasWritten: Bool {
        switch kind {
        case .wrote, .published: true
        case .transacted(let transaction): transaction.revision != nil && !transaction.appendings.isEmpty
        case .rejected, .writeUnknown, .reported, .summed, .listed, .held, .found, .renewed, .deleted, .copied,
            .checked, .violated:
            false
        }
    }

    /// The revision in the response; nil if there is none.
    var revision: Int64? {
        switch kind {
        case .wrote(_, _, let revision), .summed(_, let revision), .listed(_, _, let revision): revision
        case .transacted(let transaction): transaction.revision
        case .deleted(_, _, let revision): revision
        // A copy that a watch updates may be behind.
        case .copied(_, let revision, let isRead): isRead ? revision : nil
        case .rejected, .writeUnknown, .reported, .held, .found, .renewed, .published, .checked, .violated: nil
        }
    }
}

extension WorkloadEvent: CustomStringConvertible {
    public var description: String {
        "\(Seconds.text(start, digits: 6)) to \(Seconds.text(end, digits: 6)): client \(client) \(text)"
    }

    private var text: String {
        switch kind {
        case .wrote(let key, let value, let revision): "wrote \(key) = \(value) at revision \(revision)"
        case .rejected(let key, let value, let reason): "did not write \(key) = \(value): \(reason)"
        case .writeUnknown(let key, let value, let reason): "may have written \(key) = \(value): \(reason)"
        case .reported(let key, let value, let revision): "received \(key) = \(value) at revision \(revision)"
        case .summed(let sum, let revision): "read the total \(sum) at revision \(revision)"
        case .transacted(let transaction): "\(transaction)"
        case .listed(let set, let elements, let revision):
            "read \(elements.count) elements of \(set) at revision \(revision)"
        case .held(let thing, let token): "held \(thing) with token \(token)"
        case .found(let thing, 0): "found no holder of \(thing)"
        case .found(let thing, let token): "found a holder of \(thing) with token \(token)"
        case .renewed(let lease, let milliseconds): "renewed \(lease) for \(milliseconds) ms"
        case .published(let value, let offset?): "published \(value) at offset \(offset)"
        case .published(let value, nil): "published \(value)"
        case .deleted(let key, let since, let revision?):
            "deleted \(key) of revision \(since) at revision \(revision)"
        case .deleted(let key, let since, nil): "may have deleted \(key) of revision \(since)"
        case .copied(let objects, let revision, let isRead):
            "\(isRead ? "read" : "held") a copy of revision \(revision) with \(objects.count) objects"
        case .checked(let text, let succeeded): succeeded ? text : "failed: \(text)"
        case .violated(let invariant, _): "found a violation of \(invariant)"
        }
    }
}
