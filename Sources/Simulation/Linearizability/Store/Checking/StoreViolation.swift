/// An anomaly that a correct store cannot produce.
public struct StoreViolation: Hashable, Sendable, CustomStringConvertible {
    public var rule: StoreRule
    /// One sentence that describes the anomaly.
    public var explanation: String
    /// The IDs of a minimal set of operations that prove it.
    public var operations: [UInt64]

    public init(_ rule: StoreRule, _ explanation: String, _ operations: [UInt64]) {
        self.rule = rule
        self.explanation = explanation
        self.operations = operations
    }

    public var description: String {
        let names = operations.map { "#\($0)" }.joined(separator: ", ")
        return "\(rule.rawValue): \(explanation)\(names.isEmpty ? "" : " (\(names))")"
    }
}
