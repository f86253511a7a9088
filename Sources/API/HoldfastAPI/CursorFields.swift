/// The metadata with which a call names the history that it expects.
package enum CursorFields {
    /// A reader's cursor: the call is admitted only if the cluster's history continues the cursor, and each response
    /// has a new one.
    package static let reader = "history-cursor"
    /// A client's cursor: the call is admitted only by that cluster and its successors. Responses have a cursor if this
    /// one is outdated.
    package static let client = "history-follow"
    /// The value of either field without a cursor.
    package static let none = "none"
    /// A suffix of a reader's cursor: the call is admitted after a restore too.
    package static let orRestored = ";or-restored"
    /// The field of a response's header that has the cursor. etcd does not use its number.
    package static let headerField = 100

    package static let restoredMessage =
        "the cluster was restored or taken over, and may lack some of what was read before: read it again from the start"
    package static let divergedMessage =
        "the cluster was rebuilt or set back, and its data does not continue what was read before: read it again from the start"
}
