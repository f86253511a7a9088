/// An operation or an observation of a client that uses the library. All workloads except `register` and `lock` record these.
public struct WorkloadEvent: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case wrote(key: String, value: String, revision: Int64)
        /// This value was certainly not written.
        case rejected(key: String, value: String, reason: String)
        /// It is unknown whether this value was written.
        case writeUnknown(key: String, value: String, reason: String)
        /// See ``ListTransaction``.
        case transacted(ListTransaction)
        /// The elements of a set, sorted by name.
        case listed(set: String, [String], revision: Int64)
        /// Another call of a shared workload has succeeded. Linearizable reads of keys have their revision.
        case responded(String, revision: Int64?)
        /// A call of a shared workload has failed.
        case failed(String, reason: String, mayBeApplied: Bool)
        /// What a shared workload has logged.
        case noted(String)
        /// A shared workload has found that the invariant with this identifier does not hold.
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
        case .wrote, .listed, .responded: .responded
        case .transacted(let transaction):
            switch transaction.ending {
            case .committed, .conflicted: .responded
            case .failed: .failed
            case .unknown: .unknown
            }
        case .rejected: .failed
        case .writeUnknown: .unknown
        case .failed(_, _, let mayBeApplied): mayBeApplied ? .unknown : .failed
        case .noted, .violated: nil
        }
    }

    /// Whether the event has its own revision if it took effect.
    var isWrite: Bool {
        switch kind {
        case .wrote, .rejected, .writeUnknown: true
        case .transacted(let transaction): !transaction.appendings.isEmpty
        case .listed, .responded, .failed, .noted, .violated: false
        }
    }

    /// Whether a write was acknowledged.
    var wasWritten: Bool {
        switch kind {
        case .wrote: true
        case .transacted(let transaction): transaction.revision != nil && !transaction.appendings.isEmpty
        case .rejected, .writeUnknown, .listed, .responded, .failed, .noted, .violated: false
        }
    }

    /// The revision in the response; nil if there is none.
    var revision: Int64? {
        switch kind {
        case .wrote(_, _, let revision), .listed(_, _, let revision): revision
        case .transacted(let transaction): transaction.revision
        case .responded(_, let revision): revision
        case .rejected, .writeUnknown, .failed, .noted, .violated: nil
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
        case .transacted(let transaction): "\(transaction)"
        case .listed(let set, let elements, let revision):
            "read \(elements.count) elements of \(set) at revision \(revision)"
        case .responded(let method, let revision): "called \(method)\(revision.map { " at revision \($0)" } ?? "")"
        case .failed(let method, let reason, _): "called \(method), which failed: \(reason)"
        case .noted(let text): text
        case .violated(let invariant, _): "found a violation of \(invariant)"
        }
    }
}
