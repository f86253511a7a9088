internal import Bytes

/// The fields before the payload in the value of a ``TopicMessage``, read without a copy.
package struct TopicMessageHead {
    /// Cluster time at which it was published, in milliseconds.
    let milliseconds: UInt64
    /// The bytes of all payloads before it.
    let bytesBefore: UInt64
    /// The number of offsets between the previous message and this one that were never assigned.
    package let leftOut: UInt64
    /// Where the value contains the name of the user who published it. The payload follows.
    let user: Range<Int>
    /// The size of the payload as it was published.
    let payloadBytes: UInt64
    let isErased: Bool

    /// An erased message has this and its former size in the place of the user, and no payload. No name begins like this.
    private static let erasedMark: [UInt8] = [0xFF, 0]

    /// The value of the same message when it is erased.
    var erasedValue: [UInt8] {
        var (value, mark) = ([UInt8](), Self.erasedMark)
        mark.appendBigEndian(payloadBytes)
        for number in [milliseconds, bytesBefore, leftOut] { value.appendVarint(number) }
        value.appendLengthPrefixed(mark)
        return value
    }

    package init(_ value: [UInt8]) {
        guard let head = Self.read(value) else { unreachable("a message that was published can be read") }
        self = head
    }

    /// Nil for a value that no publish wrote.
    package static func read(_ value: [UInt8]) -> Self? {
        value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            guard let time = cursor.readVarint(), let before = cursor.readVarint(), let leftOut = cursor.readVarint(),
                let length = cursor.readVarint(), length <= UInt64(cursor.count)
            else { return nil }
            let start = bytes.count - cursor.count
            var (size, isErased) = (UInt64(cursor.count) - length, false)
            if size == 0, length == 10, cursor.readSlice(2)?.elementsEqual(erasedMark) == true {
                (size, isErased) = (UInt64(UInt32(truncatingIfNeeded: cursor.readBigEndian(UInt64.self) ?? 0)), true)
            }
            return Self(time, before, leftOut, user: start..<(start + Int(length)), size, isErased: isErased)
        }
    }

    private init(
        _ milliseconds: UInt64, _ bytesBefore: UInt64, _ leftOut: UInt64, user: Range<Int>, _ payloadBytes: UInt64,
        isErased: Bool
    ) {
        (self.milliseconds, self.bytesBefore, self.leftOut, self.user) = (milliseconds, bytesBefore, leftOut, user)
        (self.payloadBytes, self.isErased) = (payloadBytes, isErased)
    }
}
