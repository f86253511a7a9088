/// Why one transaction must come before another.
enum Dependency: Hashable, CaseIterable {
    /// Both appended to a list, the second one directly after the first.
    case writeWrite
    /// The second one read the list when the first one's number was its last element.
    case writeRead
    /// The first one read a list, and the second one appended the next number to it.
    case readWrite
    /// The first one ended before the second one started. Two consecutive edges of this kind can be replaced by one.
    case realTime
}
