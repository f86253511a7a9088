/// How far an entry has been applied.
public enum ApplyProgress: Equatable, Sendable {
    case done(Outcome)
    /// The budget is used up. None of the entry's changes are visible yet; `continueApply` continues it.
    case unfinished
    /// The entry is not understood, and nothing was changed. The member must stop with an error, because other members may understand the entry.
    case unknownCommand(CommandDecodingError)
}
