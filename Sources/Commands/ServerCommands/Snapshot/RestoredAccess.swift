internal import Arguments
package import Coordination
package import Server

/// Decides who has access to a restored cluster. What the later files of its history have taken away stays away.
package struct RestoredAccess {
    /// Nil if it is that of the restored moment.
    package private(set) var limited: AuthStore?
    private(set) var notes: [String] = []

    /// - Parameters:
    ///   - later: the last states in the later files; nil if those cannot be read.
    ///   - undoesChanges: `--restore-access`.
    ///   - mayBeOpen: `--allow-no-auth`.
    package init(of moment: AuthStore, later: [AuthStore]?, undoesChanges: Bool, mayBeOpen: Bool) throws(SnapshotError)
    {
        let keepsUsers = moment.isEnabled ? undoesChanges : mayBeOpen
        guard let later else {
            guard !keepsUsers else { return }
            throw SnapshotError(
                moment.isEnabled
                    ? "later files are damaged or need another --identity, and may have taken access away. Add --restore-access, and repeat such changes before clients come; nothing was changed"
                    : "later files are damaged or need another --identity, and may enable authentication, so everybody could use the restored cluster. Add --allow-no-auth, and enable it again before clients come; nothing was changed"
            )
        }
        for end in later {
            let known = limited ?? moment
            // Only `--allow-no-auth` turns authentication off; `--restore-access` alone does not.
            let keeps = keepsUsers || (undoesChanges && !end.isEnabled)
            limited = (keeps ? known.withRevocations(of: end) : known.limited(by: end)) ?? limited
        }
        describe(from: moment, later)
    }

    private mutating func describe(from moment: AuthStore, _ later: [AuthStore]) {
        let result = limited ?? moment
        if result.isEnabled, !moment.isEnabled {
            return notes.append(
                "authentication was enabled after this moment, so the cluster has the latest users and roles")
        }
        let changes: [(String, [String])] = [
            ("deleted users", moment.users.filter { result[$0.name] == nil }.map(\.name.text)),
            (
                "users with a new password or fewer roles",
                moment.users.filter { result[$0.name] ?? $0 != $0 }.map(\.name.text)
            ),
            ("roles that are deleted or permit less", moment.roles.filter { result[$0.name] != $0 }.map(\.name.text)),
        ]
        let taken = changes.filter { !$0.1.isEmpty }.map {
            "\($0): \($1.map(UsageError.quoted).joined(separator: ", "))"
        }
        if !taken.isEmpty {
            notes.append(
                "access that was taken away after this moment stays away, unless you add --restore-access; "
                    + taken.joined(separator: "; "))
        }
        if result.isEnabled, later.contains(where: { $0.users != result.users || $0.roles != result.roles }) {
            notes.append("users or roles differ from the latest ones: repeat the changes that you still need")
        }
    }
}
