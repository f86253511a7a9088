import Identifiers
import LinuxSystem
import Reactor
import Testing
import TimeTestKit

@testable import PeerTransport

/// A member that records the events of its peer connections.
final class TestMember: PeerLinksHandler {
    let links: PeerLinks
    private(set) var address = SocketAddress.loopback(port: 0)
    var events: [String] = []
    var frames: [(bytes: [UInt8], kind: UInt8, group: UInt32, sender: PeerIdentity)] = []
    var attemptsFailed = 0
    var arrivals = 0
    var onReceived: (() -> Void)?
    /// The log output of the peer connections.
    private let journal = Journal()
    var lines: [String] { journal.lines }

    private final class Journal { var lines: [String] = [] }

    init(
        _ member: UInt64, on loop: EventLoop, cluster: UInt64 = 77, store: UInt64 = 1, incarnation: UInt64 = 1,
        limits: TransportLimits = .quick, listening: Bool = true
    ) throws {
        let identity = PeerIdentity(
            cluster: cluster, member: MemberID(member), store: store, incarnation: incarnation, nonce: 5)
        let journal = journal
        links = PeerLinks(identity, on: loop, limits: limits, seed: member) { journal.lines.append($0) }
        links.handler = self
        if listening { address = try links.listen(on: .loopback(port: 0)) }
    }

    func isSending(_ member: MemberID) { arrivals += 1 }
    func linked(_ member: MemberID) { events.append("linked \(member)") }
    func unlinked(_ member: MemberID) { events.append("unlinked \(member)") }
    func refused(_ member: MemberID) { events.append("refused \(member)") }
    func rejected(by member: MemberID, because rejection: HandshakeError) {
        events.append("turned away \(rejection)")
    }
    func attemptFailed(_ member: MemberID) { attemptsFailed += 1 }
    func writable(_ member: MemberID) { events.append("writable \(member)") }

    func received(_ bytes: UnsafeRawBufferPointer, kind: FrameKind, group: UInt32, from sender: PeerIdentity) {
        frames.append((Array(bytes), kind.rawValue, group, sender))
        onReceived?()
    }
}

extension TransportLimits {
    /// Quick retries, no timeouts, and connections that count as stable immediately.
    static var quick: TransportLimits {
        var limits = TransportLimits()
        limits.stableAfter = .zero
        limits.backoffLast = .milliseconds(40)
        limits.connectWithin = .forever
        limits.greetWithin = .forever
        limits.refusedMeansDownWithin = .forever
        limits.unacknowledgedFor = .forever
        return limits
    }
}

extension FrameKind {
    static let test = FrameKind(rawValue: 16)
}

extension EventLoop {
    func turn(within limit: Duration = .testTimeout, until condition: () -> Bool) throws -> Bool {
        let clock = ContinuousClock()
        let end = clock.now + limit
        while !condition() {
            if clock.now > end { return false }
            try turn(waitingAtMost: .milliseconds(5))
        }
        return true
    }

    func turn(for time: Duration) throws {
        _ = try turn(within: time) { false }
    }
}

/// A peer whose messages the test writes by hand.
final class Script: ConnectionHandler {
    var decoder = FrameDecoder()
    var items: [FrameDecoderTests.Seen] = []
    var failure: FrameError?
    var isClosed = false
    var onItem: ((FrameDecoderTests.Seen, Connection) -> Void)?

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        let before = items.count
        do throws(FrameError) {
            try FrameDecoderTests.decode(Array(bytes)[...], with: &decoder, into: &items)
        } catch {
            failure = error
        }
        for item in items[before...] { onItem?(item, connection) }
    }

    func closed(_ connection: Connection, _ reason: CloseReason) { isClosed = true }
}
