internal import Bytes

/// What a leader logs when its term begins, and whenever cluster time and the time of day have drifted apart.
public struct TimeOfDay: Hashable, Sendable {
    /// The time of day at which cluster time was 0 if it had never stood still, in nanoseconds since 1970. It wraps around.
    public var epoch: UInt64
    /// Becomes the ID of a history that has none.
    public var random: UInt64

    public init(epoch: UInt64, random: UInt64) { (self.epoch, self.random) = (epoch, random) }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendBigEndian(epoch)
        bytes.appendBigEndian(random)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(epoch: try reader.bigEndian(UInt64.self), random: try reader.bigEndian(UInt64.self))
    }
}
