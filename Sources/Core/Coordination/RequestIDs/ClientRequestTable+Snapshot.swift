internal import Bytes
internal import MVCC

/// Encodes shards of the table, for snapshots and checkpoints. Equal tables have equal encodings.
extension ClientRequestTable {
    static let shardCount = ShardedMap<UInt64, RequestingClient>.shardCount

    var isPristine: Bool { issued == 0 && names.count == 0 && removedNames.count == 0 }

    /// The clients and named requests of a shard; nil if there are none.
    func encode(shard: Int) -> [UInt8]? {
        let clients = clients.shards.isEmpty ? [:] : clients.shards[shard]
        let names = names.shards.isEmpty ? [:] : names.shards[shard]
        guard !(clients.isEmpty && names.isEmpty) else { return nil }
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(clients.count))
        for (number, client) in clients.sorted(by: { $0.key < $1.key }) {
            bytes.appendVarint(number)
            client.encode(to: &bytes)
        }
        bytes.appendVarint(UInt64(names.count))
        for (name, operations) in names.sorted(by: { $0.key < $1.key }) {
            bytes.appendLengthPrefixed(name.text)
            bytes.appendVarint(UInt64(operations.count))
            for operation in operations {
                bytes.appendLengthPrefixed(operation.user.utf8)
                bytes.appendVarint(operation.expires)
                operation.record.encode(to: &bytes)
            }
        }
        return bytes
    }

    /// Reads a shard. Throws if the table already has one of its elements, or if a client's ID was never issued.
    mutating func read(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        for _ in 0..<(try reader.varint()) {
            let number = try reader.varint()
            guard number <= issued, clients[number] == nil else { throw CommandReader.Malformed() }
            insert(number, try RequestingClient(&reader))
        }
        for _ in 0..<(try reader.varint()) {
            let name = OperationName(text: try reader.bytes())
            guard names[name] == nil else { throw CommandReader.Malformed() }
            for _ in 0..<(try reader.varint()) {
                let user = UserName(utf8: try reader.bytes())
                insert(
                    name,
                    NamedOperation(user: user, expires: try reader.varint(), record: try ClientRequestRecord(&reader)))
            }
        }
    }
}

extension RequestingClient {
    fileprivate func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(user.utf8)
        bytes.appendVarint(idleUntil)
        bytes.appendVarint(floor)
        bytes.appendVarint(UInt64(operations.count))
        for operation in operations {
            bytes.appendVarint(operation.sequence)
            operation.record.encode(to: &bytes)
        }
    }

    fileprivate init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let (user, idleUntil, floor) = (UserName(utf8: try reader.bytes()), try reader.varint(), try reader.varint())
        var operations: [Numbered] = []
        for _ in 0..<(try reader.varint()) {
            operations.append(Numbered(sequence: try reader.varint(), record: try ClientRequestRecord(&reader)))
        }
        guard let client = RequestingClient(user: user, idleUntil: idleUntil, floor: floor, operations: operations)
        else {
            throw CommandReader.Malformed()
        }
        self = client
    }
}
