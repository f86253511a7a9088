internal import Bytes
internal import Coordination
internal import MVCC

/// An example: money moves between accounts in two partitions, and no transaction covers both.
///
///     requests ──► splitter ──► instructions of partition 0 ──► worker ──► done and accounts of partition 0
///                       └─────► instructions of partition 1 ──► worker ──► done and accounts of partition 1
///
/// Any client may do any of this work, and may stop in the middle. A request is split again until the splitter's offset is behind it, so
/// instructions may be repeated. A worker's offset, the number of the last request that it executed, and the account change in one log entry,
/// so each instruction is executed once.
enum Transfers {
    static let requests = topic("transfers")
    static let instructions = [topic("ledger0"), topic("ledger1")]
    /// Number of accounts in a partition.
    static let accounts: UInt8 = 4
    /// The initial balance of each account.
    static let opening: Int64 = 1_000
    /// The consumer name of all workers.
    static let consumer = Array("worker".utf8)

    private static func topic(_ name: String) -> Topic {
        guard let topic = Topic(Array(name.utf8)) else { unreachable("it is a name of a topic") }
        return topic
    }

    private static let keyPrefix = RegistryWorkload.keyPrefix + Array("transfers/".utf8)

    /// Whether the example uses this key.
    static func owns(_ key: [UInt8]) -> Bool { key.starts(with: keyPrefix) }

    /// The key for the number of the last request that a partition has executed.
    static func doneKey(_ partition: Int) -> [UInt8] { keyPrefix + Array("\(partition)/done".utf8) }

    static func accountKey(_ partition: Int, _ account: UInt8) -> [UInt8] {
        keyPrefix + Array("\(partition)/\(account)".utf8)
    }

    static func number(_ keyValue: KeyValue?) -> Int64? { keyValue.flatMap { number($0.value) } }

    static func number(_ value: [UInt8]) -> Int64? {
        value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return cursor.readBigEndian(Int64.self)
        }
    }

    static func value(_ number: Int64) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(number)
        return bytes
    }
}

/// A requested transfer: an amount moves from the account in one partition to the account in the other.
struct TransferRequest: Hashable {
    /// One account in each partition.
    var accounts: [UInt8]
    /// The amount that the first partition's account gains and the other one loses.
    var amount: Int8

    func amount(in partition: Int) -> Int64 { partition == 0 ? Int64(amount) : -Int64(amount) }

    var payload: [UInt8] { accounts + [UInt8(bitPattern: amount)] }

    init(accounts: [UInt8], amount: Int8) { (self.accounts, self.amount) = (accounts, amount) }

    /// Decodes the end of a message.
    init(endOf value: some BidirectionalCollection<UInt8>) {
        let bytes = Array(value.suffix(3))
        self.init(accounts: Array(bytes.prefix(2)), amount: Int8(bitPattern: bytes[2]))
    }
}
