internal import Bytes
internal import LinuxSystem
internal import ServerConfiguration

/// The output of `holdfast setup`.
struct SetupReport {
    let path: String
    let plan: ClusterPlan
    let end: Int64
    let hasDroppedCA: Bool
    let isRebuilt: Bool
    let notes: [String]

    func text(isNew: Bool, added: [PlannedMember], removed: [String], changes: [String]) -> String {
        var lines = [
            "\(isNew ? "Wrote" : "Renewed") the certificates in \(path). They expire on \(SetupTime.day(end))."
        ]
        if !plan.balancerNames.isEmpty {
            lines.append("Those of the members are also for \(plan.balancerNames.joined(separator: ", ")).")
        }
        lines += notes
        if isNew || isRebuilt {
            lines += ["", isNew ? "Start the members:" : "Stop all members, move their data away, and start them:"]
            lines += plan.members.flatMap { start($0, founds: true) }
            lines += ["", "Then turn on authentication:", "  . \(word("operator/env"))"]
            lines += ["  holdfast auth enable --add-root"]
        } else if hasDroppedCA {
            lines.append(
                "A CA was replaced or removed. Copy all folders now, and restart the members and the applications.")
        } else if !plan.isInPlace {
            lines.append(
                "Copy the folders to the members and users before the old certificates expire. No member needs a restart."
            )
        }
        for name in removed {
            lines += ["", "If \(name) is still in the cluster, remove it:", "  holdfast member remove \(name)"]
        }
        for member in plan.members where !removed.isEmpty && member.joins && !added.contains(member) {
            lines += ["", "If \(member.name) has never started, its holdfast.yaml now needs:"]
            lines += ["  initial-cluster: \(plan.initialCluster(of: member))"]
        }
        if !changes.isEmpty {
            lines += ["", "Other members have these settings. Add those that a new member needs to its holdfast.yaml:"]
            lines += changes.map { "  \($0)" }
        }
        for member in added {
            let earlier = plan.members.prefix { $0 != member }.map(\.name).joined(separator: ", ")
            lines += ["", "Wait until these members run, and the cluster has no others: \(earlier)."]
            lines += ["Then add \(member.name), and start it with an empty data directory:"]
            lines += ["  holdfast member add \(member.name) --peer-urls \(ShellWord.quoted("\(member.peer)"))"]
            lines += start(member, founds: false)
        }
        let backupKey = plan.recipient == nil ? "" : ", and backup.key for the backups"
        lines += ["", "Make a safe copy of \(path). It has the CAs\(backupKey)."]
        return lines.map { $0.printable + "\n" }.joined()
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
