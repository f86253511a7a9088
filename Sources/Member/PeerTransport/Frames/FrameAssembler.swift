internal import Bytes

/// Reassembles a frame that arrives in parts. Other frames may arrive between them, but no parts of another frame.
package struct FrameAssembler {
    /// The header of a part: kind 1, length of the whole payload 4.
    static let headerBytes = 5

    private var kind = FrameKind(rawValue: 0)
    private var total = 0
    private var payload: [UInt8] = []

    package init() {}

    /// Processes the payload of a part. Returns the complete frame after its last part. It stores no more bytes than have arrived.
    package mutating func take(
        _ part: UnsafeRawBufferPointer
    ) throws(FrameError) -> (kind: FrameKind, payload: [UInt8])? {
        var cursor = ByteCursor(part)
        guard let number = cursor.readBigEndian(UInt8.self), let count = cursor.readBigEndian(UInt32.self),
            case let (kind, total, bytes) = (FrameKind(rawValue: number), Int(count), cursor.rest), !bytes.isEmpty,
            kind.isForUsers
        else { throw .damagedPayload }
        guard total <= TransportLimits.payloadBytesMax else { throw .payloadTooLong(total) }
        if payload.isEmpty { (self.kind, self.total) = (kind, total) }
        guard kind == self.kind, total == self.total, payload.count + bytes.count <= total else {
            throw .damagedPayload
        }
        payload.append(contentsOf: bytes)
        guard payload.count == total else { return nil }
        var whole: [UInt8] = []
        swap(&whole, &payload)
        return (kind, whole)
    }
}
