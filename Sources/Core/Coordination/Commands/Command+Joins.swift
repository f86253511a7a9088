extension Command {
    /// This join as a member of the previous release proposes it: without the worker's process. A retry through such a
    /// member has the same request ID. Nil for other commands.
    public var joinWithoutProcess: Command? {
        guard case .registry(.partitions(var command), let transaction) = self else { return nil }
        switch command.action {
        case .join(var member, let lease):
            member.process = []
            command.action = .join(member, lease)
        case .succeed(var member, let lease):
            member.process = []
            command.action = .succeed(member, lease)
        case .configure, .update, .remove, .release, .leave, .decide, .propose: return nil
        }
        return .registry(.partitions(command), transaction)
    }
}
