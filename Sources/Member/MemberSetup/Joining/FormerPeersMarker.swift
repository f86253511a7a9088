package import LinuxSystem
package import Observability
package import ServerConfiguration

/// The file that records that another cluster has this member's peer URL. With this file the member can only join.
///
/// A supervisor restarts the member again and again. Without the file, the former peers would sooner or later be down
/// at such a start, and the member would found a second cluster.
package enum FormerPeersMarker {
    static let name = "former-peers"

    package static func message(folder: String) -> String {
        """
        this member would be a cluster of its own, but members of another cluster have its peer URL, so it has probably lost its data; \
        remove it from that cluster, add it again, and start it with an empty directory and --initial-cluster-state existing. \
        If that cluster is no longer in use, stop its members, and delete \(folder)/\(name)
        """
    }

    /// Throws if the folder has the mark.
    package static func check(in directory: borrowing Directory) throws(StartError) {
        guard exists(in: directory) else { return }
        throw StartError(message(folder: directory.path), code: 1)
    }

    package static func leave(in folder: String, _ log: Logger) {
        do throws(SystemError) {
            let directory = try Directory.open(folder)
            try directory.open(name, .create).flush()
            try directory.flush()
        } catch {
            log.error(
                "cannot record that this member has former peers: do not start it again", ["error": .text("\(error)")])
        }
    }

    package static func remove(in directory: borrowing Directory) throws(SystemError) {
        guard exists(in: directory) else { return }
        try directory.remove(name)
        try directory.flush()
    }

    private static func exists(in directory: borrowing Directory) -> Bool {
        (try? directory.items())?.contains { $0.name == name } == true
    }
}
