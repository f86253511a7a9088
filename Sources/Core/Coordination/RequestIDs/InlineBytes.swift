/// A few bytes without an allocation: enough for the result of a write to one key, unless that has keys or values.
struct InlineBytes: Hashable, Sendable {
    static let countMax = 15

    // The last byte of these is the count.
    private var low: UInt64
    private var high: UInt64

    /// Nil for more than ``countMax`` bytes.
    init?(_ bytes: [UInt8]) {
        guard bytes.count <= Self.countMax else { return nil }
        var words: (UInt64, UInt64) = (0, 0)
        withUnsafeMutableBytes(of: &words) { stored in
            bytes.withUnsafeBytes { stored.copyMemory(from: $0) }
            stored[Self.countMax] = UInt8(bytes.count)
        }
        (low, high) = words
    }

    var count: Int { withUnsafeBytes(\.count) }

    var array: [UInt8] { withUnsafeBytes { [UInt8]($0) } }

    @inline(__always)
    func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        Swift.withUnsafeBytes(of: (low, high)) { body(UnsafeRawBufferPointer(rebasing: $0[..<Int($0[Self.countMax])])) }
    }
}
