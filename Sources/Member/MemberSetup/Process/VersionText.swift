internal import Coordination
internal import LinuxSystem
internal import PeerTransport
internal import ServerConfiguration
internal import Storage

/// The output of `holdfast version`: the release, its commit, and the newest formats that it reads and writes.
public enum VersionText {
    public static var text: String {
        ServeDialect.holdfast.version + """
            commit: \(BuildStamp.commit ?? "not recorded; only packages have it")
            feature level: \(Command.featureLevel)
            data directory format: \(DurableLog.newestDirectoryVersion)
            replicated state format: \(StateSnapshotEncoder.format)
            peer protocol: \(Preface.current.lowestVersion) to \(Preface.current.highestVersion)
            backup format: etcd's snapshot; also reads format 1

            """
    }
}
