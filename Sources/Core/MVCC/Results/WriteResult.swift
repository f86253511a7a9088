/// The result of a successful ``WriteRequest``.
public enum WriteResult: Equatable, Sendable {
    case put(PutResult)
    case deleteRange(DeleteResult)
    case transaction(TransactionResult)
    case compact
}
