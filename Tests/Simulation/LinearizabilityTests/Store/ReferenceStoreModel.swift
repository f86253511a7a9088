import Linearizability

/// A model of the whole store for the search, including its revision.
struct ReferenceStoreModel: SequentialModel {
    struct Output: Hashable {
        var result: StoreResponse
        var revision: Int64
    }

    var initialState: ReferenceStore { ReferenceStore() }

    func step(_ state: ReferenceStore, _ command: StoreCommand, _ output: Output?) -> ReferenceStore? {
        var after = state
        let result = after.serve(command)
        guard let output else { return after }
        return output == Output(result: result, revision: after.revision) ? after : nil
    }

    func isObservation(_ command: StoreCommand, _ output: Output) -> Bool {
        if case .range = command { return true }
        return false
    }

    func part(of command: StoreCommand) -> Int { 0 }

    func describe(_ command: StoreCommand, _ output: Output?) -> String { "\(command): \(String(describing: output))" }

    /// The operations of a history that the search can check: linearizable ones that were not rejected.
    static func operations(of history: StoreHistory) -> [ClientOperation<StoreCommand, Output>] {
        history.operations.compactMap { operation in
            guard case .command(let command) = operation.request else { return nil }
            let ending: ClientOperation<StoreCommand, Output>.Ending
            switch operation.outcome {
            case .completed(let result, let revision, let moment):
                ending = .completed(Output(result: result, revision: revision), at: moment)
            case .unknown: ending = .open
            case .rejected: return nil
            }
            return ClientOperation(
                id: operation.id, client: operation.client, call: operation.call, input: command, ending: ending)
        }
    }
}
