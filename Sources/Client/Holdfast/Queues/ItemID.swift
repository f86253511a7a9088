internal import LinuxSystem

/// The IDs that Holdfast gives to items: `t`, and 16 hexadecimal digits each for the time and a random number.
///
/// The form tells an item from an application's key below the same name. The time lets workers find the oldest item without sorting.
package enum ItemID {
    /// All new IDs are in this range. A permission for it covers neither the queue `NAME/urgent` nor the key `NAME/password`.
    package static let newRange = (start: Array("t18".utf8), end: Array("t1g".utf8))
    /// Earlier releases used the time of any clock.
    static let wholeRange = (start: Array("t0".utf8), end: Array("t8".utf8))

    package static func make(at time: UInt64 = Clocks.realtime(), _ random: UInt64 = SystemRandom.seed()) -> [UInt8] {
        // The range has the years 2024 to 2043. Other times are moved into it.
        let time = (0x18...0x1F).contains(time >> 56) ? time : 0x18 << 56 | time & ~(0xFF << 56)
        return Array("t\(digits(time))\(digits(random))".utf8)
    }

    static func isChosenByHoldfast(_ id: [UInt8]) -> Bool {
        id.count == 33 && id[0] == UInt8(ascii: "t") && "01234567".utf8.contains(id[1])
            && id.dropFirst().allSatisfy("0123456789abcdef".utf8.contains)
    }

    static func digits(_ number: UInt64) -> String {
        let text = String(number, radix: 16)
        return String(repeating: "0", count: 16 - text.count) + text
    }
}
