internal import Bytes
internal import Replica

/// The events of a run, in order: as a hash that identifies the run and, if there is a listener, as lines.
package struct Trace {
    /// Events of a process or disk that have no value.
    enum Mark: UInt64 {
        case started = 1
        case ended
        case failed
        case leads
        case disk
    }

    private var folded = StableHash()
    /// Called with each line; nil if none are needed.
    package let listener: ((String) -> Void)?

    /// Called with the events that a diagram shows; nil if none are needed.
    let recorder: ((TraceEvent) -> Void)?

    package init(listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil) {
        self.listener = listener
        self.recorder = recorder
    }

    /// The same for equal runs.
    package var hash: UInt64 { folded.value }

    private mutating func fold(_ time: UInt64, _ code: UInt64) { folded.add(time &* 0x1_0000_0001 ^ code << 20) }

    mutating func happened(_ time: UInt64, _ mark: Mark, _ member: Int) {
        fold(time, mark.rawValue << 8 | UInt64(member))
        guard mark != .disk else { return }
        if let listener { listener("\(Self.stamp(time)) m\(member + 1) \(mark)") }
        guard let recorder else { return }
        switch mark {
        case .started: recorder(TraceEvent(time, .started, member))
        case .ended: recorder(TraceEvent(time, .ended, member))
        case .failed: recorder(TraceEvent(time, .failed, member))
        case .leads, .disk: break
        }
    }

    mutating func state(_ time: UInt64, _ member: Int, _ hash: UInt64) {
        fold(time, UInt64(member))
        folded.add(hash)
    }

    mutating func sent(_ time: UInt64, _ kind: MessageKind, _ from: Int, _ to: Int) {
        fold(time, 0x10000 | UInt64(from) << 8 | UInt64(to))
        if let listener { listener("\(Self.stamp(time)) m\(from + 1) -> m\(to + 1) \(kind)") }
    }

    mutating func arrived(_ time: UInt64, _ kind: MessageKind, _ from: Int, _ to: Int, sent: UInt64) {
        fold(time, 0x20000 | UInt64(from) << 8 | UInt64(to))
        if let listener { listener("\(Self.stamp(time)) m\(to + 1) <- m\(from + 1) \(kind)") }
        if let recorder {
            recorder(TraceEvent(time, .arrived, to, other: from, since: sent, String(describing: kind)))
        }
    }

    /// Bytes that a machine has sent.
    package mutating func carried(_ time: UInt64, _ bytes: UnsafeRawBufferPointer, from machine: Int) {
        fold(time, 0x70000 | UInt64(machine))
        folded.add(bytes)
    }

    mutating func requested(_ time: UInt64, _ client: Int, _ number: Int, _ member: Int) {
        fold(time, 0x30000 | UInt64(client))
        if let listener { listener("\(Self.stamp(time)) c\(client + 1) asks m\(member + 1) #\(number + 1)") }
    }

    mutating func responded(_ time: UInt64, _ member: Int, _ number: Int) {
        fold(time, 0x40000 | UInt64(member))
        if let listener { listener("\(Self.stamp(time)) m\(member + 1) responds to #\(number + 1)") }
    }

    mutating func settled(_ time: UInt64, _ client: Int, _ number: Int, _ status: ClientCall.Status) {
        fold(time, 0x50000 | UInt64(client))
        if let listener { listener("\(Self.stamp(time)) c\(client + 1) #\(number + 1) \(status.text)") }
    }

    /// A response to a watch client; `revision` is the one in its header.
    mutating func watched(_ time: UInt64, _ client: Int, _ revision: Int64) {
        fold(time, 0x60000 | UInt64(client))
        folded.add(UInt64(bitPattern: revision))
        if let listener { listener("\(Self.stamp(time)) w\(client + 1) receives a response at revision \(revision)") }
    }

    /// Records an event for diagrams only. It is not part of the hash.
    package func record(_ event: @autoclosure () -> TraceEvent) {
        if let recorder { recorder(event()) }
    }

    /// Writes a line for readers. It is not part of the hash.
    package func log(_ time: UInt64, _ text: @autoclosure () -> String) {
        if let listener { listener("\(Self.stamp(time)) \(text())") }
    }

    /// Seconds with six decimal places, such as `12.345678`.
    package static func stamp(_ nanoseconds: UInt64) -> String {
        let micro = nanoseconds / 1_000
        let fraction = String(micro % 1_000_000)
        return "\(micro / 1_000_000)." + String(repeating: "0", count: 6 - fraction.count) + fraction
    }
}

extension ClientCall.Status {
    /// A short form for traces.
    var text: String {
        switch self {
        case .pending: "is pending"
        case .responded(let response):
            response.error.map { "fails: \($0)" } ?? "completes at revision \(response.revision)"
        case .rejected: "is rejected"
        case .unknown: "is unknown"
        }
    }
}
