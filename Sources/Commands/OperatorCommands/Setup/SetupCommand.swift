internal import ClusterSetup
package import CommandCore

/// `setup`: writes the certificates and configuration files of a cluster.
package struct SetupCommand: LocalCommand {
    private static let members = Flag(
        "members", .text("NAME=HOST[:PORT],…"),
        "members to add. PORT is for clients (default: 2379), and the next one for peers"
    ).repeatable
    private static let remove = Flag(
        "remove", .list("NAME,…"), "members that have left the cluster; their certificates are revoked"
    ).repeatable
    private static let balancer = Flag(
        "balancer", .text("HOST,…"),
        "names or addresses under which clients reach any member, for the certificates; '' for none (default: as before)"
    ).repeatable
    private static let probePort = Flag<Int64>(
        "probe-port", .number(in: 1...65_535),
        "open this port at each member for the probes of a load balancer; it shows all metrics without a login")
    private static let inPlace = Flag(
        "in-place", "for a trial on this machine: members use the files in DIRECTORY, and keep their data there")
    private static let plainBackups = Flag(
        "plain-backups", "for a new cluster: do not encrypt its backups; needed where OpenSSL is in FIPS mode")
    private static let recover = Flag(
        "recover",
        "update DIRECTORY/authority if it is an old copy or a member has moved; list all members in --members")
    private static let rebuild = Flag(
        "rebuild", "let the members found a new, empty cluster, after all have lost their data; the CAs stay")
    private static let site = Flag(
        "site", .text("NAME"),
        "apply --members, --recover and --rebuild to this further site, which accepts the same clients")
    private static let replaceCA = Flag<Int64>(
        "replace-ca", .number("STEP", in: 1...3),
        "replace the CAs without an outage: run steps 1, 2 and 3, and copy all folders after each")
    static let days = Flag<Int64>(
        "days", .number(in: 1...7_300), "how long certificates are valid (default: as before, at first 730)")
    private static let flags: [any FlagDescription] = [
        members, remove, site, balancer, probePort, days, inPlace, plainBackups, recover, rebuild, replaceCA,
    ]

    package static let entry = CommandEntry(
        local: "setup", ["DIRECTORY"], "write certificates and configuration files for a cluster with TLS",
        details: """
            Writes a folder for each member, to be copied to its /etc/holdfast, and one for the operator. Peers and clients
            get separate CAs, authentication is on, and backups are encrypted. The command connects to nothing, and prints the next steps.
            The members found a cluster only at their first start, so a member that loses its data cannot start an empty one.

            Running it again renews all certificates, with new keys, and adds the members that are new. It never replaces
            the backup key or a configuration file. To correct a cluster that has never started, use a new DIRECTORY.
            --days applies to members and new users. For other users, run `cert issue --days`.
            """,
        flags: flags,
        examples: [
            .init("setup prod --members m1=10.0.0.1,m2=10.0.0.2,m3=10.0.0.3", "a new cluster"),
            .init("setup prod --members m4=10.0.0.4", "a further member"),
            .init("setup prod --site west --members w1=10.1.0.1", "a second site"),
            .init("setup prod --balancer store.example --probe-port 2381", "prepare for a load balancer"),
            .init("setup prod", "renew the certificates"),
        ]
    ) { given throws(UsageError) in try SetupCommand(given) }

    private let path: String
    private var options: SetupOptions

    private init(_ given: GivenArguments) throws(UsageError) {
        path = try SnapshotPath.read(given)
        let (names, port) = (try given.value(of: Self.balancer), try given.value(of: Self.probePort))
        do throws(SetupError) {
            options = SetupOptions(try Balancer(names: names, probePort: port.map { UInt16($0) }))
        } catch {
            throw given.problem("--balancer: \(error)")
        }
        (options.removing, options.days) = (try given.value(of: Self.remove) ?? [], try given.value(of: Self.days))
        (options.isInPlace, options.recovers) = (try given.has(Self.inPlace), try given.has(Self.recover))
        (options.hasPlainBackups, options.rebuilds) = (try given.has(Self.plainBackups), try given.has(Self.rebuild))
        options.site = try given.value(of: Self.site) ?? ""
        options.replacementStep = try given.value(of: Self.replaceCA).map { Int($0) }
        let list = try given.value(of: Self.members) ?? ""
        do throws(SetupError) { options.members = try PlannedMember.list(list) } catch {
            throw given.problem("--members: \(error)")
        }
        guard !options.recovers || (options.removing.isEmpty && !options.members.isEmpty) else {
            throw given.problem("--recover needs --members with all present members, and no --remove")
        }
        guard !options.rebuilds || (options.removing.isEmpty && options.members.isEmpty) else {
            throw given.problem("--rebuild is for the present members; use --members and --remove in a run before it")
        }
        for flag in Self.flags where flag.name != Self.replaceCA.name && flag.name != Self.days.name {
            try given.reject([Self.replaceCA, flag])
        }
    }

    package func run() throws -> String { try SetupDirectory.run(path, options) }
}
