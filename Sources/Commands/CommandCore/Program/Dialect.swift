/// Selects the behavior where `holdfast` and `etcdctl` differ.
///
/// All commands and flags of etcdctl work in both dialects. The few differences keep existing scripts for `holdfast` working;
/// `holdfast help etcdctl` lists them.
public enum Dialect: Hashable, Sendable {
    case holdfast
    /// The program was started as `etcdctl`, through a link of that name.
    case etcdctl

    /// The output of `etcdctl version`: the etcdctl release with which the commands and their output are compatible.
    public static let etcdctlVersion = "etcdctl version: 3.5.30\nAPI version: 3.5"

    /// - Parameter program: the path by which the program was started.
    public init(program: String) {
        self = program.split(separator: "/").last == "etcdctl" ? .etcdctl : .holdfast
    }
}
