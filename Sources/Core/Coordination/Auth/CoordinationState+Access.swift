public import Bytes
internal import MVCC

/// Applies changes of access, and records them in the audit log.
extension CoordinationState {
    mutating func change(_ command: AuthCommand, at place: Place) -> ApplyProgress {
        let (time, before) = (time(at: place), (auth.isEnabled, auth.revision))
        // After a restore that keeps the revisions, the access record can exist below its feature level.
        let keepsRecord = allows(.accessRecord) || auth.record != nil
        let unixSeconds = keepsRecord ? (history.unixNanoseconds(at: time) ?? 0) / 1_000_000_000 : nil
        var changes = StableHash()
        let result = auth.apply(command, index: place.index, time: time, unixSeconds: unixSeconds, &changes)
        if keepsRecord, (auth.isEnabled, auth.revision) != before {
            if case .deleteUser(let user) = command { forgetRequests(of: user) }
            recordAccess(command.auditText, at: place)
        }
        extendHash(at: place, changes: changes)
        let response: CommandResult =
            switch result {
            case .success(let response): .auth(response)
            case .failure(let rejection): .denied(rejection)
            }
        return .done(Outcome(result: .success(response), revision: revision))
    }

    /// Removes a deleted user's request IDs, so that a request of a new user with this name does not count as a retry.
    private mutating func forgetRequests(of user: UserName) {
        operations.removeAll(of: user)
    }

    /// This state with the result of ``AuthStore/limited(by:)``, for a restore.
    ///
    /// - Parameter digest: identifies this state. The result has another, so members notice if they have read different later files.
    public func replacingAccess(by limited: AuthStore, digest: SHA256Digest) -> (CoordinationState, SHA256Digest) {
        var state = self
        for name in auth.users.map(\.name)
        where limited[name] == nil || limited.certificatesAfter(of: name) != auth.certificatesAfter(of: name) {
            state.forgetRequests(of: name)
        }
        state.auth = limited
        return (state, SHA256.of(digest.bytes + limited.encode()))
    }

    /// This state with the users and roles of another history, minus the access that this history has revoked since
    /// `first`.
    public func withChangesOfAccess(since first: AuthStore, appliedTo other: AuthStore) -> CoordinationState {
        var state = self
        if other.isEnabled || !auth.isEnabled { state.auth.rebase(from: first, onto: other) }
        return state
    }

    /// - Parameter hasAuthor: false if the entry is not a client's command.
    mutating func recordAccess(_ text: String, at place: Place, hasAuthor: Bool = true) {
        guard allows(.accessRecord) else { return }
        audit.noteAccess(text, at: time(at: place), revision: revision, hasAuthor: hasAuthor)
    }

    /// Call this before the member table follows a configuration entry.
    mutating func recordMembers(_ ids: [UInt64], at place: Place) {
        let present = members.present
        guard !present.isEmpty else { return }
        for id in Set(ids).symmetricDifference(present).sorted() {
            let verb = present.contains(id) ? "removed" : "added"
            recordAccess("\(verb) the member \(String(id, radix: 16))", at: place, hasAuthor: false)
        }
    }
}
