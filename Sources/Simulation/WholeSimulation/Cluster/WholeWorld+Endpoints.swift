/// Single endpoints that lead to all members.
extension WholeWorld {
    /// Creates a name with the address of each member, and returns its endpoint.
    ///
    /// - Parameter isChanging: whether it has only the first member until the first fault.
    package func addNameOfMembers(isChanging: Bool) -> String {
        kernel.names["members"] = { [weak self] in
            guard let self else { return [] }
            return members.prefix(isChanging && phases.count == 1 ? 1 : .max).map(\.machine)
        }
        return "members:2379"
    }

    /// Creates a load balancer without health checks, and returns its endpoint.
    package func addBalancer() -> String {
        kernel.balancers[0x0A00_0101] = members.map(\.machine)
        return "10.0.1.1:2379"
    }
}
