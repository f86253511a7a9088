package import Determinism

/// A separate random stream for each purpose, so that an additional draw in one does not change the others. Workloads own their streams.
struct RandomStreams {
    var disk: SplitMix64
    var members: SplitMix64
    var links: SplitMix64

    init(seed: UInt64) {
        links = .stream(.links, of: seed)
        disk = .stream(.disk, of: seed)
        members = .stream(.members, of: seed)
    }
}

extension SplitMix64 {
    /// The purposes of the random streams.
    package enum Purpose: UInt64 {
        case options = 1
        case network
        case clocks
        case links
        case disk
        case clients
        case members
        case bounds
        case watches = 21
        case watchOptions = 22
        case leases = 23
        case leaseOptions = 24
        case checks = 25
        case upgrade = 26
        case permissions = 27
        case permissionOptions = 28
        case corruption = 29
        case retries = 33
        case retryOptions = 34
        case leaderLeases = 31
        case leaseScenarios = 37
        case sessions = 38
        case earlierDisks = 39
        case snapshotDamage = 40
        case missedElections = 41
        case kernel = 42
        case wholePlan = 43
        case features = 44
    }

    package static func seed(of purpose: Purpose, _ seed: UInt64) -> UInt64 {
        var mixer = SplitMix64(seed: seed &* 0x9E37_79B9_7F4A_7C15 &+ purpose.rawValue &* 0xD1B5_4A32_D192_ED03)
        return mixer.next()
    }

    /// The random stream of a seed for one purpose.
    package static func stream(_ purpose: Purpose, of seed: UInt64) -> SplitMix64 {
        SplitMix64(seed: Self.seed(of: purpose, seed))
    }

    /// A number below `bound`, which is above 0.
    package mutating func draw(below bound: UInt64) -> UInt64 { next().multipliedFullWidth(by: bound).high }

    /// A number in the range, including both ends.
    mutating func within(_ range: ClosedRange<UInt64>) -> UInt64 {
        let span = range.upperBound - range.lowerBound
        return span == .max ? next() : range.lowerBound + draw(below: span + 1)
    }

    package mutating func within(_ range: ClosedRange<Int>) -> Int {
        range.lowerBound + draw(below: range.upperBound - range.lowerBound + 1)
    }

    /// A random element. There must be at least one.
    package mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[draw(below: choices.count)] }
}
