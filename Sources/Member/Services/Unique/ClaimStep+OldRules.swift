internal import Coordination
internal import MVCC

extension ClaimStep {
    /// Describes the step if it would destroy something below ``Feature/nameRules`` that it keeps from that level on.
    ///
    /// Entries must be applied as the older release does, so only the member that proposes one can prevent that.
    func lossUnderOldRules(in view: StoreView, at time: UInt64) -> String? {
        switch action {
        case .block(let milliseconds) where milliseconds > 0:
            let ends = ([name.value] + lookalikes).compactMap { form in
                view.get(ClaimName(name.namespace, form).blockKey).map { ClaimBlock($0.value).until }
            }
            let isShorter = ends.contains { $0 == 0 || $0 > time &+ milliseconds * 1_000_000 }
            return isShorter ? "a block that ends before the name's present block or quarantine" : nil
        case .rename(_, _, let terms, let metadata):
            guard let stored = view.get(name.claimKey) else { return nil }
            let old = ClaimRecord(stored.value, under: name.value, lease: stored.lease)
            let dropsTerms =
                (old.lease != .none && terms.lease == .none) || (old.expires != 0 && terms.milliseconds == 0)
            let drops = dropsTerms || (!old.metadata.isEmpty && metadata.isEmpty)
            return drops && old.owner == owner && !old.isOver(at: time)
                ? "a rename that does not repeat the claim's lease, end and metadata" : nil
        default: return nil
        }
    }
}
