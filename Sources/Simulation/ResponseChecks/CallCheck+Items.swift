internal import ClientCore
internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Simulation

extension CallCheck {
    /// The operation with the queue item IDs of the first write under its request ID. A retry chooses new item IDs, but
    /// gets the first write's result.
    func withItemsOfFirstWrite(_ operation: RequestOp, _ history: CommittedHistory) -> RequestOp {
        guard let requestID, requestID.hasPrefix("u/"), let first = history.requests[requestID, of: call.user ?? ""]
        else { return operation }
        func ids(of operation: MVCC.Operation) -> [[UInt8]] {
            switch operation {
            case .put(let put): QueueLayout.chosenID(in: put.key).map { [$0] } ?? []
            case .transaction(let nested): (nested.success + nested.failure).flatMap(ids)
            case .range, .deleteRange: []
            }
        }
        var left: ArraySlice<[UInt8]> =
            switch history.moments[first.moment].command {
            case .put(let put): ids(of: .put(put))[...]
            case .transaction(let transaction): ids(of: .transaction(transaction))[...]
            default: []
            }
        func renamed(_ operation: RequestOp) -> RequestOp {
            switch operation.request {
            case .put(var put):
                guard QueueLayout.chosenID(in: put.key) != nil, let id = left.popFirst() else { return operation }
                put.key = put.key.dropLast(id.count) + id
                return RequestOp(request: .put(put))
            case .txn(var nested):
                (nested.success, nested.failure) = (nested.success.map(renamed), nested.failure.map(renamed))
                return RequestOp(request: .txn(nested))
            case .range, .deleteRange, nil: return operation
            }
        }
        return renamed(operation)
    }
}
