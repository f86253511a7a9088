internal import Coordination
package import LinuxSystem
package import Observability
internal import Raft
package import ServerConfiguration

/// The first start of an initial member: by `--initial-cluster-state new`, or by a ``ServerConfiguration/FoundingFile``.
package enum Founding {
    private static func fileText(of settings: ServerSettings) throws(StartError) -> String? {
        do throws(SystemError) {
            let bytes = try File.contents(of: path(settings), bytesMax: FoundingFile.bytesMax)
            return String(decoding: bytes ?? [], as: UTF8.self)
        } catch {
            if error.errno == .noSuchFile { return nil }
            throw StartError("--data-dir: \(error)", code: 1)
        }
    }

    /// The identity that the file in the data directory gives this member; nil without that file.
    package static func identity(byFileOf settings: ServerSettings) throws(StartError) -> MemberIdentity? {
        guard let text = try fileText(of: settings) else { return nil }
        guard let cluster = try? FoundingFile(text)?.cluster(for: settings),
            let origin = MemberIdentity(bootstrapping: cluster, as: settings.name, way: .founded)
        else {
            throw StartError(
                "\(path(settings)) is not a file that `holdfast setup` has written for the member \(SettingsText.quoted(settings.name)); nothing was changed; replace it by the right one, or delete it",
                code: 1)
        }
        return origin
    }

    /// Initializes an empty folder for an initial member.
    package static func found(
        as origin: MemberIdentity, in directory: borrowing Directory, _ settings: ServerSettings,
        _ limits: MemberLimits, _ log: Logger
    ) throws(StartError) {
        log.info(
            "founding a new, empty cluster",
            [
                "cluster": .identifier(origin.clusterID), "members": .count(origin.configuration.members.count),
                "directory": .text(directory.absolutePath ?? directory.path),
            ])
        guard origin.way == .founded else { return try origin.keep(in: directory) }
        let hasRoot = try fileText(of: settings).flatMap(FoundingFile.init)?.hasRoot == true
        guard !hasRoot || settings.authenticatesByCertificate else {
            throw StartError(
                "the cluster begins with authentication, and its user root logs in with a certificate; nothing was changed; set client-cert-auth",
                code: 1)
        }
        do throws(SnapshotError) {
            try RestoredDirectory.commit(
                hasRoot ? .foundedWithRoot : .founded, as: origin, in: directory, settings, limits: limits)
            try SnapshotError.translating { () throws(SystemError) in _ = try AtomicDirectorySwap.finish(in: directory)
            }
        } catch {
            try? AtomicDirectorySwap.removeUnfinished(in: directory)
            throw StartError("--data-dir: \(error.message)", code: 1)
        }
        try finish(as: origin, beside: origin, settings)
    }

    /// Deletes the founding file, once the directory has the log that was created from it. The member must not take
    /// part in the cluster before that.
    package static func finish(as founder: MemberIdentity, beside stored: MemberIdentity, _ settings: ServerSettings)
        throws(StartError)
    {
        guard founder.clusterID == stored.clusterID else {
            throw StartError(
                "\(path(settings)) asks for a new cluster, but the directory has the data of another one; nothing was changed; to go on with the data, delete that file; to found an empty cluster, move \(MemberFolder.name)/ away",
                code: 1)
        }
        do throws(SystemError) {
            try removeFile(of: settings)
        } catch {
            throw StartError("--data-dir: \(error)", code: 1)
        }
    }

    static func removeFile(of settings: ServerSettings) throws(SystemError) {
        let directory = try Directory.open(settings.dataDirectory)
        try directory.remove(FoundingFile.name)
        try directory.flush()
    }

    /// Why the flags must not found a cluster in their data directory; nil if they may.
    ///
    /// A relative path is the risk: nothing in an empty directory shows that the same command has used another one
    /// before. Installers that run `etcd` fix the working directory.
    package static func rejectionReason(for settings: ServerSettings, as dialect: ServeDialect) -> String? {
        let path = settings.dataDirectory
        guard dialect == .holdfast, !path.hasPrefix("/"), settings.clusterState == .new, settings.servesOtherMachines,
            MemberFolder.isFirstStart(in: path)
        else { return nil }
        let here = (try? Directory.open("."))?.absolutePath ?? ""
        return """
            --data-dir: \(path) is relative and has no data, so a start in the wrong working directory would serve an empty cluster \
            to other machines; nothing was changed; give the absolute path of the member's data, or for a new cluster here \
            \(here == "/" ? "" : here)/\(path)
            """
    }

    private static func path(_ settings: ServerSettings) -> String { "\(settings.dataDirectory)/\(FoundingFile.name)" }
}
