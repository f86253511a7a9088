/// An action on a member, requested from another terminal.
public enum MemberChange: String, CaseIterable, Hashable, Sendable {
    /// Kill the process immediately.
    case kill
    /// Suspend the process, as if its machine hung.
    case pause
    case resume
    /// Start the member again after it was killed or has exited.
    case start
}
