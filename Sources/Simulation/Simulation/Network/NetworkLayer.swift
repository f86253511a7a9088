public import Determinism

/// What a fault does to links.
public enum LinkEffect: Hashable, Sendable {
    /// Messages of these kinds are lost silently: a cut, a filter or a half-open connection.
    case blocks(MessageKinds)
    /// Existing connections are reset, and new ones are refused.
    case rejects
    /// The links are down for a part of each period.
    case flaps(Flapping)
    /// Messages sent before this moment arrive after it.
    case clogs(until: Instant)
    case loses(Odds, of: MessageKinds)
    /// Messages take this much longer.
    case delays(DelayDistribution)
    case duplicates(Odds)
    case corrupts(Odds)
    /// Messages break their connection with this probability.
    case breaks(Odds)
    /// Limits the bandwidth of the links. Messages queue behind each other.
    case limits(bytesPerSecond: Int)
}

/// A link that fails and returns periodically.
public struct Flapping: Hashable, Sendable {
    /// The period in nanoseconds.
    public var period: Int
    /// How many nanoseconds the link is up, from the start of each period.
    public var up: Int
    /// The start of the first period.
    public var start: Instant

    public init(period: Int, up: Int, start: Instant) {
        self.period = max(1, period)
        self.up = up
        self.start = start
    }

    public func isUp(at now: Instant) -> Bool {
        now < start || Int(clamping: now.nanoseconds - start.nanoseconds) % period < up
    }
}

/// An effect on some links. Layers are independent of each other, so overlapping faults can end separately.
public struct NetworkLayer: Hashable, Sendable {
    public struct ID: Hashable, Sendable {
        public var rawValue: Int
    }

    public var links: LinkSet
    public var effect: LinkEffect

    public init(_ effect: LinkEffect, on links: LinkSet) {
        self.links = links
        self.effect = effect
    }

    /// Whether no message of this kind passes.
    func stops(_ kind: MessageKind, at now: Instant) -> Bool {
        switch effect {
        case .blocks(let kinds): kinds.contains(kind)
        case .rejects: true
        case .flaps(let flapping): !flapping.isUp(at: now)
        case .clogs, .loses, .delays, .duplicates, .corrupts, .breaks, .limits: false
        }
    }
}
