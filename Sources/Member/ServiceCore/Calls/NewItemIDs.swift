internal import Coordination
internal import EtcdAPI
internal import MVCC

extension Command {
    /// The IDs of the items, in any branch, if the client says that the command adds some to queues. Clients generate IDs only in
    /// `QueueLayout.newRange`, so any other key is the same in a retry.
    var newItemIDs: Set<[UInt8]> {
        let new = ItemIDs(start: QueueLayout.newRange.start, end: QueueLayout.newRange.end)
        func ids(of operation: MVCC.Operation) -> [[UInt8]] {
            switch operation {
            case .put(let put): QueueLayout.chosenID(in: put.key).map { new.contains($0) ? [$0] : [] } ?? []
            case .transaction(let nested): (nested.success + nested.failure).flatMap(ids)
            case .range, .deleteRange: []
            }
        }
        return switch self {
        case .put(let put): Set(ids(of: .put(put)))
        case .transaction(let transaction), .registry(_, let transaction?): Set(ids(of: .transaction(transaction)))
        default: []
        }
    }
}

extension [UInt8] {
    /// These bytes with zeros in place of the IDs, wherever an ID follows a slash.
    func blanking(_ ids: Set<[UInt8]>) -> [UInt8] {
        var bytes = self
        for end in indices.dropFirst(QueueLayout.idBytes) where self[end - QueueLayout.idBytes] == UInt8(ascii: "/") {
            let place = end - QueueLayout.idBytes + 1...end
            guard self[place.lowerBound] == UInt8(ascii: "t"), ids.contains(Array(self[place])) else { continue }
            for index in place { bytes[index] = 0 }
        }
        return bytes
    }
}
