/// Finds data of members that earlier releases started. These releases ignored `ETCD_` variables, also for the choice of the data directory.
///
/// Now the variables have an effect, so such a member could start anew in an empty directory beside its data,
/// and the operator would not notice before the data is missed.
enum FormerDirectory {
    /// Why a member must not start in the directory that `ETCD_` variables select; nil if it may.
    static func rejectionReason(for directory: String, insteadOf former: String) -> String? {
        guard directory != former, MemberFolder.hasData(in: former), !MemberFolder.hasData(in: directory) else {
            return nil
        }
        return """
            ETCD_ variables choose the data directory \(directory), which has no data, but \(former) has data of a member \
            that an earlier release started, which ignored these variables; nothing was changed; to continue with that data, set \
            HOLDFAST_DATA_DIR=\(former); to start a new member, set HOLDFAST_DATA_DIR=\(directory)
            """
    }

}
