/// Checks that need no state of the store. They run before a request is proposed and again when it is applied,
/// so correctness does not depend on the proposer.
extension RangeQuery {
    public func validate() throws(StoreError) {
        if range.key.isEmpty { throw .keyNotProvided }
    }

    /// Converts etcd's numbers for order and target. Throws for unknown ones.
    public static func ordering(
        order: Int32, target: Int32
    ) throws(StoreError) -> (order: Order, target: Target) {
        guard let order = UInt8(exactly: order).flatMap(Order.init(rawValue:)),
            let target = UInt8(exactly: target).flatMap(Target.init(rawValue:))
        else { throw .invalidSortOption }
        return (order, target)
    }
}
