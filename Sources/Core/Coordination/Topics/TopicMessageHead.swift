internal import Bytes

/// The fields before the payload in the value of a ``TopicMessage``, read without a copy.
struct TopicMessageHead {
    /// Cluster time at which it was published, in milliseconds.
    let milliseconds: UInt64
    /// The bytes of all payloads before it.
    let bytesBefore: UInt64
    /// The number of offsets between the previous message and this one that were never assigned.
    let leftOut: UInt64
    /// Where the value contains the name of the user who published it. The payload follows.
    let user: Range<Int>

    init(_ value: [UInt8]) {
        guard let head = Self.read(value) else { unreachable("a message that was published can be read") }
        self = head
    }

    /// Nil for a value that no publish wrote.
    static func read(_ value: [UInt8]) -> Self? {
        value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            guard let time = cursor.readVarint(), let before = cursor.readVarint(), let leftOut = cursor.readVarint(),
                let length = cursor.readVarint(), length <= UInt64(cursor.count)
            else { return nil }
            let start = bytes.count - cursor.count
            return Self(
                milliseconds: time, bytesBefore: before, leftOut: leftOut, user: start..<(start + Int(length)))
        }
    }

    private init(milliseconds: UInt64, bytesBefore: UInt64, leftOut: UInt64, user: Range<Int>) {
        (self.milliseconds, self.bytesBefore, self.leftOut, self.user) = (milliseconds, bytesBefore, leftOut, user)
    }
}
