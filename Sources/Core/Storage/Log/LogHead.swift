internal import Raft

/// The state of the log after its last record. The next record and the next segment's header repeat parts of it.
struct LogHead: Sendable {
    /// The last index of the log or of its promised end. Segments that are started from now on contain no entry at or below it.
    var reach: UInt64 { max(terms.last, hardState.promisedEnd?.index.position ?? 0) }

    /// The sequence number of the last record. The first record of a store has 1.
    var sequence: UInt64 = 0
    /// The checksum of the last record.
    var crc: UInt32 = 0
    var terms = LogTerms(base: 0, term: 0)
    var hardState = HardState.initial
    /// Configuration entries that no snapshot covers yet, in ascending order. A truncation of the log can make an earlier one the latest again.
    var configurations: [(index: UInt64, payload: [UInt8])] = []

    mutating func recordConfiguration(index: UInt64, payload: [UInt8]) {
        configurations.append((index, payload))
    }

    /// Called before the entries from `index` on are replaced.
    @inline(__always)
    mutating func forgetConfigurations(from index: UInt64) {
        while let latest = configurations.last, latest.index >= index { configurations.removeLast() }
    }

    /// A snapshot contains the configuration as of `index`.
    mutating func compact(to index: UInt64) {
        terms.compact(to: index)
        configurations.removeAll { $0.index <= index }
    }

    /// Truncates the log, because only a part of what follows is known.
    mutating func cut(to prefix: IntactPrefix) {
        terms = prefix.terms
        configurations = prefix.configurations
    }

    mutating func reset(index: UInt64, term: UInt64) {
        terms.reset(index: index, term: term)
        configurations = []
    }
}
