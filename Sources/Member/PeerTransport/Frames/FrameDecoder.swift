internal import Bytes

/// Decodes the preface and the frames of a byte stream, whatever the sizes of its pieces.
///
///     preface ──► greeting (one frame) ──► frames        any ──failure──► failed
///
/// The greeting has its own limit, so that a sender that is not identified yet cannot make this member use much memory. Accepts any bytes:
/// the result is items, a wait for more bytes, or an error. Frames that are complete in one piece are passed on without a copy.
/// Only an incomplete item at the end of a piece is copied, and never more than one frame.
public struct FrameDecoder {
    public enum Item {
        case preface(Preface)
        /// The payload is valid only until the callback returns.
        case frame(FrameHeader, UnsafeRawBufferPointer)
    }

    private enum State {
        case preface, greeting, frames
        case failed(FrameError)
    }

    private var state = State.preface
    /// The start of an incomplete item.
    private var partial: [UInt8] = []
    private let greetingBytesMax: Int

    /// `greetingBytesMax` limits the payload of the first frame.
    public init(greetingBytesMax: Int = TransportLimits.greetingBytesMax) { self.greetingBytesMax = greetingBytesMax }

    /// Number of buffered bytes of an incomplete item.
    public var partialByteCount: Int { partial.count }

    /// Processes the next piece and calls `deliver` with each complete item, until `deliver` returns false.
    public mutating func decode(
        _ piece: UnsafeRawBufferPointer, _ deliver: (Item) -> Bool
    ) throws(FrameError) {
        if case .failed(let failure) = state { throw failure }
        do throws(FrameError) {
            try decodeItems(piece, deliver)
        } catch {
            state = .failed(error)
            partial = []
            throw error
        }
    }

    private mutating func decodeItems(
        _ piece: UnsafeRawBufferPointer, _ deliver: (Item) -> Bool
    ) throws(FrameError) {
        var rest = piece
        while !partial.isEmpty {
            // One step at a time: the length of the whole item is known only after its header.
            let wanted = try partial.withUnsafeBytesTyped { (bytes) throws(FrameError) in try neededBytes(bytes) }
            let taken = min(wanted - partial.count, rest.count)
            partial.append(contentsOf: rest[..<taken])
            rest = UnsafeRawBufferPointer(rebasing: rest[taken...])
            guard partial.count == wanted else {
                // Report an invalid preface at once, even if it arrives byte by byte.
                _ = try partial.withUnsafeBytesTyped { (bytes) throws(FrameError) in try neededBytes(bytes) }
                return
            }
            var complete: [UInt8] = []
            swap(&complete, &partial)
            let needed = try complete.withUnsafeBytesTyped { (bytes) throws(FrameError) in try neededBytes(bytes) }
            guard needed == complete.count else {
                swap(&complete, &partial)
                continue
            }
            let goesOn = try complete.withUnsafeBytesTyped { (bytes) throws(FrameError) in
                try deliverItem(bytes, deliver)
            }
            if complete.capacity <= TransportLimits.partialBytesKept {
                complete.removeAll(keepingCapacity: true)
                swap(&complete, &partial)
            }
            guard goesOn else { return }
        }
        while !rest.isEmpty {
            let needed = try neededBytes(rest)
            guard rest.count >= needed else { break }
            guard try deliverItem(UnsafeRawBufferPointer(rebasing: rest[..<needed]), deliver) else { return }
            rest = UnsafeRawBufferPointer(rebasing: rest[needed...])
        }
        partial.append(contentsOf: rest)
    }

    /// The length of the first item, as far as its available bytes determine it.
    private func neededBytes(_ bytes: UnsafeRawBufferPointer) throws(FrameError) -> Int {
        switch state {
        case .preface:
            // Fail as early as possible: a browser or a client on the wrong port sends a few bytes and then waits.
            guard Preface.mayBegin(with: bytes) else { throw .notAPeer }
            return Preface.byteCount
        case .greeting, .frames:
            guard bytes.count >= FrameHeader.byteCount else { return FrameHeader.byteCount }
            return FrameHeader.byteCount + (try header(at: bytes).payloadByteCount)
        case .failed(let failure): throw failure
        }
    }

    private mutating func deliverItem(
        _ bytes: UnsafeRawBufferPointer, _ deliver: (Item) -> Bool
    ) throws(FrameError) -> Bool {
        switch state {
        case .preface:
            guard let preface = Preface(parsing: bytes) else { throw .notAPeer }
            state = .greeting
            return deliver(.preface(preface))
        case .greeting, .frames:
            let header = try header(at: bytes)
            let payload = UnsafeRawBufferPointer(rebasing: bytes[FrameHeader.byteCount...])
            guard header.matches(header: bytes, payload: payload) else { throw .damagedPayload }
            state = .frames
            return deliver(.frame(header, payload))
        case .failed(let failure): throw failure
        }
    }

    private func header(at bytes: UnsafeRawBufferPointer) throws(FrameError) -> FrameHeader {
        let isGreeting = if case .greeting = state { true } else { false }
        return try FrameHeader(
            parsing: UnsafeRawBufferPointer(rebasing: bytes[..<FrameHeader.byteCount]),
            payloadBytesMax: isGreeting ? greetingBytesMax : TransportLimits.payloadBytesMax)
    }
}

extension [UInt8] {
    /// `withUnsafeBytes` for a body that throws one type of error.
    fileprivate func withUnsafeBytesTyped<Result>(
        _ body: (UnsafeRawBufferPointer) throws(FrameError) -> Result
    ) throws(FrameError) -> Result {
        let result = withUnsafeBytes { bytes -> Swift.Result<Result, FrameError> in
            do throws(FrameError) { return .success(try body(bytes)) } catch { return .failure(error) }
        }
        return try result.get()
    }
}
