/// The result of one attempt of a call.
public enum CallEnd: Hashable, Sendable {
    case responded
    case failed(isPassing: Bool, Effect)
    /// The member has not applied the attempt, because it is unhealthy.
    case declined(MemberHealth)
    /// The member has not applied the attempt, because of a full disk or a CORRUPT alarm. This becomes the result of
    /// the call unless another member is healthier.
    case unfit

    /// The effect of a failed call on the data.
    public enum Effect: Hashable, Sendable {
        /// The member guarantees that no attempt was applied or will be.
        case noneApplied
        /// This attempt was not applied.
        case notApplied
        /// The attempt may have been applied, or may still be.
        case unknown
    }
}
