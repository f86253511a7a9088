internal import LinuxSystem
internal import ServerConfiguration

extension ClusterPlan {
    /// The data directory of the Debian package.
    static let dataDirectory = "/var/lib/holdfast"

    /// Where a member's ``ServerConfiguration/FoundingFile`` is below the directory of `setup`.
    /// It is not in the member's folder, which is copied again after each renewal, and to a new disk.
    func foundingFile(of member: PlannedMember) -> (folder: String, name: String) {
        isInPlace ? ("members/\(member.name)/data", FoundingFile.name) : (FoundingFile.name, member.name)
    }

    /// - Parameter folder: the absolute path of the member's folder.
    func configuration(of member: PlannedMember, in folder: String) -> String {
        func quoted(_ text: String) -> String { "'\(text.replacing("'", with: "''"))'" }
        func file(_ name: String) -> String { quoted("\(isInPlace ? folder : "/etc/holdfast")/\(name)") }
        let encryption = recipientSetting ?? recipient.map { "backup-recipient: \(quoted($0))" }
        return """
            # Settings of the Holdfast member \(member.name). Each flag of `holdfast serve --help` is a key.
            # `holdfast setup` has written this file, and keeps your changes.

            name: \(quoted(member.name))
            data-dir: \(isInPlace ? file("data") : Self.dataDirectory)

            listen-client-urls: \(member.listening(at: member.client.port))
            listen-peer-urls: \(member.listening(at: member.peer.port))
            advertise-client-urls: \(member.client)

            # These count only while data-dir has no data. The member then joins the running cluster, unless it finds
            # the file \(FoundingFile.name) there. So a member that has lost its disk does not found a second cluster.
            initial-advertise-peer-urls: \(member.peer)
            initial-cluster: \(initialCluster(of: member))
            initial-cluster-token: \(quoted(token(of: member.site)))
            initial-cluster-state: existing

            # A backup every hour, and the log between them. \(encryption == nil ? "They are not encrypted." : "Only the recipient's private key restores them.")
            backup-directory: \(isInPlace ? file("backups") : "/var/backups/holdfast")
            \(encryption ?? "backup-log-interval: 10s")

            client-transport-security:
              cert-file: \(file("server.crt"))
              key-file: \(file("server.key"))
              trusted-ca-file: \(file("client-ca.crt"))
              client-cert-auth: true

            peer-transport-security:
              cert-file: \(file("peer.crt"))
              key-file: \(file("peer.key"))
              trusted-ca-file: \(file("\(member.peerCA).crt"))
              client-cert-auth: true
            \(probeSetting(of: member))
            """
    }

    /// The last lines of a configuration; empty without a port for probes.
    func probeSetting(of member: PlannedMember) -> String {
        guard let probePort else { return "" }
        return """

            # Probes and all metrics, without TLS and without a login. The metrics name topics, consumers and quotas.
            \(Inventory.probeKey): \(member.probes(at: probePort))

            """
    }

    static func variablesName(of site: String) -> String { site.isEmpty ? "env" : "env-\(site)" }

    /// A script for `.` of a shell.
    func variables(of user: String, at site: String, in folder: String) -> String {
        """
        # The variables of `holdfast` and its libraries for the user \(user). Load them with: . ./\(Self.variablesName(of: site))
        # Each renewal writes this file again.
        # bash and zsh find the folder of this file. For other shells, correct the path below if the folder has moved.
        holdfast_folder=\(ShellWord.quoted(folder))
        if [ -n "${BASH_VERSION-}${ZSH_VERSION-}" ]; then
            holdfast_folder=$(dirname -- "$(realpath -s -- "${BASH_SOURCE:-$0}")")
            [ -e "$holdfast_folder/user.crt" ] || holdfast_folder=$(dirname -- "$(realpath -- "${BASH_SOURCE:-$0}")")
        fi
        export HOLDFAST_ENDPOINTS=\(ShellWord.quoted(members(of: site).map(\.client.description).joined(separator: ",")))
        export HOLDFAST_CACERT="$holdfast_folder/client-ca.crt"
        export HOLDFAST_CERT="$holdfast_folder/user.crt"
        export HOLDFAST_CERT_KEY="$holdfast_folder/user.key"
        unset holdfast_folder
        # An earlier login would count in place of the certificate.
        unset HOLDFAST_USER HOLDFAST_PASSWORD ETCDCTL_USER ETCDCTL_PASSWORD

        """
    }
}
