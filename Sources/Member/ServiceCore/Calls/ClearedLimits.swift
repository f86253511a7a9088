internal import GRPC

/// The field `clear` of a request that changes some limits.
package struct ClearedLimits {
    private let names: [String]

    /// Rejects names that are not among the `known` ones.
    package init(_ names: [String], of known: [String]) throws(RequestError) {
        guard names.allSatisfy(known.contains) else {
            throw RequestError(.invalidArgument, "holdfast: clear can name only \(known.joined(separator: ", "))")
        }
        self.names = names
    }

    /// The new value of a limit; nil if it does not change.
    package func limit(_ name: String, _ value: UInt64) -> UInt64? { value > 0 || names.contains(name) ? value : nil }
}
