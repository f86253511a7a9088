package import ServerConfiguration

/// Finds data in the directory that etcd or an earlier release chooses with the same settings.
///
/// A member would otherwise start without data in an empty directory beside its data, and the operator would not notice
/// before the data is missed.
package enum FormerDirectory {
    /// Why the member must not start in the directory that its settings select; nil if it may.
    package static func rejectionReason(
        for directory: String, of request: SettingsRequest, _ file: ConfigurationFile?
    ) -> String? {
        if file == nil, let (former, _) = try? request.withoutEtcdVariables.settings(),
            let reason = rejectionReason(for: directory, insteadOf: former.dataDirectory)
        {
            return reason
        }
        for dialect in [ServeDialect.etcd, .holdfast] {
            var other = file == nil ? request : request.withoutFlags
            other.dialect = dialect
            guard let former = try? other.settings(file).0.dataDirectory, leavesData(in: former, for: directory) else {
                continue
            }
            return """
                the data directory \(directory) has no data, but \(former) has, which is the default of \(dialect.command); \
                nothing was changed; set \(file.map { "data-dir in \($0.path)" } ?? "--data-dir") to the one that you want
                """
        }
        return nil
    }

    private static func leavesData(in former: String, for directory: String) -> Bool {
        directory != former && (try? MemberFolder.hasData(in: former)) == true
            && MemberFolder.isFirstStart(in: directory)
    }

    /// Why the member must not start in the directory that `ETCD_` variables select, which the first release ignored;
    /// nil if it may.
    static func rejectionReason(for directory: String, insteadOf former: String) -> String? {
        guard leavesData(in: former, for: directory) else { return nil }
        return """
            ETCD_ variables choose the data directory \(directory), which has no data, but \(former) has data of a member \
            that an earlier release started, which ignored these variables; nothing was changed; to continue with that data, set \
            HOLDFAST_DATA_DIR=\(former); to start a new member, set HOLDFAST_DATA_DIR=\(directory)
            """
    }
}
