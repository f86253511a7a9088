internal import Bytes
internal import LinuxSystem
internal import ServerConfiguration

/// The output of `holdfast setup`.
struct SetupReport {
    let path: String
    let plan: ClusterPlan
    let end: Int64
    let hasDroppedCA: Bool
    /// The step at which a ``CAReplacement`` is; 0 without one.
    let replacementStep: Int
    /// The site whose members have got the file that founds a cluster.
    let foundedSite: String?
    let isRebuilt: Bool
    /// Whether a member has got a setting that it reads only at its start.
    let needsRestart: Bool
    let notes: [String]

    func text(isNew: Bool, added: [PlannedMember], removed: [PlannedMember], changes: [String]) -> String {
        var lines = [
            "\(isNew ? "Wrote" : "Renewed") the certificates in \(path). They expire on \(SetupTime.day(end))."
        ]
        if !plan.balancerNames.isEmpty {
            lines.append("Those of the members are also for \(plan.balancerNames.joined(separator: ", ")).")
        }
        lines += notes
        if let site = foundedSite {
            lines += ["", isRebuilt ? "Stop all members, move their data away, and start them:" : "Start the members:"]
            lines += plan.members(of: site).flatMap { start($0, founds: true) }
            lines += site.isEmpty ? login : mirror(to: site)
        } else if replacementStep > 0 {
            lines += replacement
        } else if hasDroppedCA {
            lines.append("A CA was replaced or removed. Copy all folders now: connections that depend on it will end.")
        } else if !plan.isInPlace, removed.isEmpty {
            lines.append(
                "Copy the folders to the members and users before the old certificates expire."
                    + (needsRestart ? "" : " No member needs a restart.")
            )
        }
        for member in removed where plan.sites.contains(member.site) {
            lines += ["", "If \(member.name) is still in the cluster, remove it:"]
            lines += ["  holdfast member remove \(member.name)"]
            if !plan.isInPlace { lines.append("Then copy the folders to the members, which revokes its certificates.") }
        }
        for member in plan.members
        where removed.contains(where: { $0.site == member.site }) && member.joins && !added.contains(member) {
            lines += ["", "If \(member.name) has never started, its holdfast.yaml now needs:"]
            lines += ["  initial-cluster: \(plan.initialCluster(of: member))"]
        }
        if !changes.isEmpty {
            lines += ["", "Other members have these settings. Add those that a new member needs to its holdfast.yaml:"]
            lines += changes.map { "  \($0)" }
        }
        for member in added {
            let earlier = plan.members(of: member.site).prefix { $0 != member }.map(\.name).joined(separator: ", ")
            lines += ["", "Wait until these members run, and the cluster has no others: \(earlier)."]
            lines += ["Then add \(member.name), and start it with an empty data directory:"]
            lines += ["  holdfast member add \(member.name) --peer-urls \(ShellWord.quoted("\(member.peer)"))"]
            lines += start(member, founds: false)
        }
        let backupKey = plan.recipient == nil ? "" : ", and backup.key for the backups"
        lines += ["", "Make a safe copy of \(path). It has the CAs\(backupKey)."]
        return lines.map { $0.printable + "\n" }.joined()
    }

    private var login: [String] {
        [
            "", "Authentication is on. Log in as root, and set a password for the web page and the JSON API:",
            "  . \(word("operator/env"))", "  holdfast auth enable --add-root",
        ]
    }

    private func mirror(to site: String) -> [String] {
        let lists = ["", site].map {
            ShellWord.quoted(plan.members(of: $0).map(\.client.description).joined(separator: ","))
        }
        let files = [("cacert", "client-ca.crt"), ("cert", "user.crt"), ("key", "user.key")]
        return [
            "", "Then run the mirror as a service:", "  . \(word("operator/env"))",
            "  holdfast mirror start --from \(lists[0]) --to \(lists[1]) "
                + files.map { "--dest-\($0.0) \(word("operator/\($0.1)"))" }.joined(separator: " "),
            "After a takeover, clients load \(ClusterPlan.variablesName(of: site)) in place of env.",
        ]
    }

    private var replacement: [String] {
        let states = [
            "The old CAs still issue, and the new ones are trusted too.",
            "The new CAs issue, and the old ones are still trusted.", "Only the new CAs are trusted.",
        ]
        let copy = plan.isInPlace ? "Give the users their folders" : "Copy the folders to all members and users"
        guard replacementStep < CAReplacement.lastStep else { return ["", "\(states[2]) \(copy)."] }
        return [
            "", "\(states[replacementStep - 1]) \(copy), and wait ten seconds.",
            "Restart the applications that do not read these files again. Then run:",
            "  holdfast setup \(ShellWord.quoted(path)) --replace-ca \(replacementStep + 1)",
        ]
    }

    private func start(_ member: PlannedMember, founds: Bool) -> [String] {
        guard !plan.isInPlace else {
            return ["  holdfast serve --config-file \(word("members/\(member.name)/holdfast.yaml")) &"]
        }
        let host = member.client.address
        func copy(_ name: String, to place: String, _ flags: String = "") -> String {
            let target = ShellWord.quoted("root@\(host.contains(":") ? "[\(host)]" : host):\(place)")
            return "  rsync -a --chown=holdfast:holdfast \(flags)\(word(name)) \(target)"
        }
        var lines = [copy("members/\(member.name)/", to: "/etc/holdfast/")]
        if founds {
            let (file, place) = (plan.foundingFile(of: member), "\(ClusterPlan.dataDirectory)/\(FoundingFile.name)")
            lines.append(copy("\(file.folder)/\(file.name)", to: place, "--remove-source-files "))
        }
        return lines + ["  ssh root@\(host) systemctl enable --now --no-block holdfast"]
    }

    private func word(_ name: String) -> String { ShellWord.quoted("\(path)/\(name)") }
}
