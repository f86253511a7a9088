/// The publisher of a message, and the message's number.
struct TopicPayload: Hashable {
    var client: UInt32
    var number: UInt32

    var bytes: [UInt8] {
        let number = UInt64(client) << 32 | UInt64(number)
        return (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
    }

    init(client: UInt32, number: UInt32) { (self.client, self.number) = (client, number) }

    /// Decodes the last eight bytes of a value, which are the message's payload.
    init(endOf value: some BidirectionalCollection<UInt8>) {
        let number = value.suffix(8).reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
        self.init(client: UInt32(number >> 32), number: UInt32(truncatingIfNeeded: number))
    }
}
