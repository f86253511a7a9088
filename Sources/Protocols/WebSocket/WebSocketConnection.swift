/// The server side of a WebSocket connection after its handshake (RFC 6455), as a state machine without I/O:
/// it takes received bytes and returns messages and bytes to send.
///
///     open ──► closing (our close frame is sent, the client's is awaited) ──► closed
///       └───────────────── the client closes, or violates the protocol ───────┘
///
/// Bytes after the first protocol violation are ignored.
public struct WebSocketConnection: ~Copyable {
    /// The result of processing received bytes.
    public struct Step: Hashable, Sendable {
        /// Complete text and binary messages, in order.
        public var messages: [[UInt8]] = []
        /// The pong for the last ping. It may replace earlier pongs that were not sent yet (§5.5.3).
        public var pong: [UInt8]?
        /// A close frame to send, or empty.
        public var write: [UInt8] = []
        /// Whether the connection is finished: close it once everything is written.
        public var isOver = false
    }

    private enum State {
        case open
        case closing
        case closed
    }

    private struct Violation: Error {
        var code: WebSocketCloseCode
        var reason: String
    }

    private let limits: WebSocketLimits
    private var state = State.open
    /// The bytes of an incomplete frame header.
    private var header: [UInt8] = []
    /// The frame whose payload is being read, and the number of its payload bytes read so far.
    private var frame: WebSocketFrame?
    private var taken = 0
    /// The payload of a control frame, which may come between the fragments of a message.
    private var control: [UInt8] = []
    private var message: [UInt8] = []
    private var messageOpcode: WebSocketFrame.Opcode?
    private var fragments = 0

    public init(limits: WebSocketLimits = WebSocketLimits()) { self.limits = limits }

    /// The bytes of a message that is not complete.
    public var heldBytes: Int { message.count }

    /// Whether messages can still be sent.
    public var isOpen: Bool { state == .open }

    // MARK: Output

    public static func textFrame(_ text: some Collection<UInt8>) -> [UInt8] { WebSocketFrame.encode(.text, text) }

    /// A ping, which keeps proxies from closing an idle connection.
    public static let pingFrame = WebSocketFrame.encode(.ping, [])

    /// Starts the closing handshake and returns the close frame; empty if the connection is closing already. Send no messages after it.
    public mutating func close(_ code: WebSocketCloseCode, _ reason: String = "") -> [UInt8] {
        guard state == .open else { return [] }
        state = .closing
        return Self.closeFrame(code, reason)
    }

    /// Ends the connection without a handshake (RFC 6455 §7.1.7), and drops the message that is arriving. Returns what ``close(_:_:)`` does.
    public mutating func fail(_ code: WebSocketCloseCode, _ reason: String) -> [UInt8] {
        let frame = close(code, reason)
        (state, message) = (.closed, [])
        return frame
    }

    private static func closeFrame(_ code: WebSocketCloseCode, _ reason: String) -> [UInt8] {
        var payload = [UInt8(code.rawValue >> 8), UInt8(code.rawValue & 0xFF)]
        // Truncates the reason to the frame's limit, at a character boundary.
        for character in reason {
            guard payload.count + character.utf8.count <= WebSocketFrame.controlBytesMax else { break }
            payload += Array(character.utf8)
        }
        return WebSocketFrame.encode(.close, payload)
    }

    // MARK: Input

    /// Processes received bytes. Pass at most 64 KiB at a time.
    ///
    /// - Parameter reasonPrefix: begins the reason of the close frame, if the bytes are invalid.
    public mutating func receive(_ bytes: UnsafeRawBufferPointer, reasonPrefix: String = "") -> Step {
        var step = Step()
        var rest = bytes
        do throws(Violation) {
            while !rest.isEmpty, state != .closed { try advance(&rest, &step) }
        } catch {
            step.write += fail(error.code, reasonPrefix + error.reason)
        }
        step.isOver = state == .closed
        return step
    }

    public mutating func receive(_ bytes: [UInt8]) -> Step { bytes.withUnsafeBytes { receive($0) } }

    private mutating func advance(_ rest: inout UnsafeRawBufferPointer, _ step: inout Step) throws(Violation) {
        guard let current = frame else { return try readHeader(&rest, &step) }
        let part = UnsafeRawBufferPointer(rebasing: rest.prefix(current.length - taken))
        rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(part.count))
        if current.opcode.isControl {
            Self.unmask(part, current.mask, from: taken, into: &control)
        } else {
            Self.unmask(part, current.mask, from: taken, into: &message)
        }
        taken += part.count
        if taken == current.length { try finish(current, &step) }
    }

    private mutating func readHeader(
        _ rest: inout UnsafeRawBufferPointer, _ step: inout Step
    ) throws(Violation) {
        // A frame header has at most 14 bytes.
        let known = header.count
        header += rest.prefix(14 - known)
        switch WebSocketFrame.parse(header[...]) {
        case .needMoreBytes: rest = UnsafeRawBufferPointer(start: nil, count: 0)
        case .malformed(let reason): throw Violation(code: .protocolError, reason: reason)
        case .frame(let next, let headerBytes):
            rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(headerBytes - known))
            header = []
            taken = 0
            frame = next
            if !next.opcode.isControl { try begin(next) }
            if next.length == 0 { try finish(next, &step) }
        }
    }

    private mutating func begin(_ next: WebSocketFrame) throws(Violation) {
        if next.opcode == .continuation {
            guard messageOpcode != nil else {
                throw Violation(code: .protocolError, reason: "a continuation without a beginning")
            }
        } else {
            guard messageOpcode == nil else {
                throw Violation(code: .protocolError, reason: "a message begins within another one")
            }
            messageOpcode = next.opcode
        }
        fragments += 1
        guard fragments <= limits.fragmentsMax else {
            throw Violation(code: .policyViolation, reason: "a message has \(limits.fragmentsMax) fragments at most")
        }
        guard next.length <= limits.messageBytesMax - message.count else {
            throw Violation(code: .messageTooBig, reason: "a message has \(limits.messageBytesMax) bytes at most")
        }
    }

    private mutating func finish(_ done: WebSocketFrame, _ step: inout Step) throws(Violation) {
        frame = nil
        switch done.opcode {
        case .continuation, .text, .binary:
            guard done.isLast else { return }
            let isText = messageOpcode == .text
            let complete = message
            (message, messageOpcode, fragments) = ([], nil, 0)
            guard !isText || String(validating: complete, as: UTF8.self) != nil else {
                throw Violation(code: .invalidText, reason: "a text is not UTF-8")
            }
            // Messages that complete after the start of the closing handshake are dropped.
            if state == .open { step.messages.append(complete) }
        case .ping:
            if state == .open { step.pong = WebSocketFrame.encode(.pong, control) }
            control = []
        case .pong: control = []
        case .close: try finishClose(&step)
        }
    }

    private mutating func finishClose(_ step: inout Step) throws(Violation) {
        let payload = control
        control = []
        if state == .open {
            guard payload.count != 1 else {
                throw Violation(code: .protocolError, reason: "a close code has two bytes")
            }
            if payload.count >= 2 {
                let code = WebSocketCloseCode(rawValue: UInt16(payload[0]) << 8 | UInt16(payload[1]))
                guard code.mayBeSent else {
                    throw Violation(code: .protocolError, reason: "close code \(code.rawValue) cannot be sent")
                }
                guard String(validating: payload.dropFirst(2), as: UTF8.self) != nil else {
                    throw Violation(code: .invalidText, reason: "the reason of a close is not UTF-8")
                }
            }
            step.write += WebSocketFrame.encode(.close, payload.prefix(2))
        }
        state = .closed
    }

    private static func unmask(
        _ part: UnsafeRawBufferPointer, _ mask: [UInt8], from position: Int, into bytes: inout [UInt8]
    ) {
        bytes.reserveCapacity(bytes.count + part.count)
        for (place, byte) in part.enumerated() { bytes.append(byte ^ mask[(position + place) & 3]) }
    }
}

/// The limits of a WebSocket connection, each with the close code that the client receives when it exceeds the limit.
public struct WebSocketLimits: Hashable, Sendable {
    /// The maximum size of a message, all fragments together. Close code: 1009, before any byte of the fragment is stored.
    public var messageBytesMax = 1_572_864
    /// The maximum number of fragments of a message, which also limits empty ones. Close code: 1008.
    public var fragmentsMax = 16_384

    public init() {}
}

/// The reason for closing a connection (RFC 6455 §7.4).
public struct WebSocketCloseCode: RawRepresentable, Hashable, Sendable {
    public var rawValue: UInt16

    public init(rawValue: UInt16) { self.rawValue = rawValue }

    public static let normal = Self(rawValue: 1000)
    public static let goingAway = Self(rawValue: 1001)
    public static let protocolError = Self(rawValue: 1002)
    public static let invalidText = Self(rawValue: 1007)
    public static let policyViolation = Self(rawValue: 1008)
    public static let messageTooBig = Self(rawValue: 1009)
    public static let internalError = Self(rawValue: 1011)
    public static let tryAgainLater = Self(rawValue: 1013)

    /// Whether a peer may send this code. 1004 to 1006 and 1015 are reserved and never sent; the other codes below 3000 are undefined.
    var mayBeSent: Bool {
        switch rawValue {
        case 1000...1003, 1007...1014, 3000...4999: true
        default: false
        }
    }
}
