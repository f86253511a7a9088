/// The texts that tell an operator what to do about a problem. `holdfast check`, `holdfast top` and the web page share
/// them.
package enum Advice {
    package static let damagedFile = "a damaged file is being replaced. Keep the member running, and check its disk."
    package static let diskNearlyFull =
        "its disk is nearly full: it will soon reject writes, and may not start again. Free disk space."
    /// The prefix of certificate problems. They are not among the errors of `Status`, because etcd's tools would then
    /// treat the member as failed.
    package static let tlsPrefix = "TLS: "
    /// The prefix of the problems of a member whose recorded address is not its own.
    package static let peerURLsPrefix = "peer URLs: "
    /// The error for every call with a revoked certificate.
    package static let revokedCertificate = "this certificate is revoked; use a new one"
    /// A member that is further behind than this many entries is reported.
    package static let entriesBehindMax: UInt64 = 1_000
    /// A store that has reached this percentage of its quota is reported.
    package static let fullnessMax = 80

    package static func noSpace(of member: String) -> String {
        "NOSPACE alarm: the store of \(member) has reached its quota or its memory limit; writes fail, reads and deletions work. Delete what fills it, or raise --quota-backend-bytes or the memory. If the alarm stays, run: holdfast alarm disarm"
    }

    package static let noSpaceOfOperator =
        "NOSPACE alarm: an operator or a move has raised it, not a full store; writes fail, reads and deletions work. If no move needs it, run: holdfast alarm disarm"

    /// - Parameter member: nil for the alarm of all members.
    package static func corruptOfOperator(_ member: String?) -> String {
        "CORRUPT alarm: an operator or a move has raised it\(member.map { " for \($0)" } ?? ""), and requests are rejected. Finish the move, or give it up with `holdfast alarm disarm --force`."
    }

    package static let corruptWithoutMajority =
        "CORRUPT alarm: all requests are rejected, because the members' data differs and no version has a majority. Stop all members, keep every data directory and restore a backup."

    /// - Parameter member: nil for an alarm of all members whose cause is unknown.
    package static func corrupt(_ member: String?) -> String {
        guard let member else {
            return
                "CORRUPT alarm: all requests are rejected. If an operator has raised it for a move, finish the move or give it up with `holdfast alarm disarm --force`. If the log says that the members' data differs and no version has a majority, stop all members, keep every data directory and restore a backup."
        }
        return
            "CORRUPT alarm: the data of \(member) differs from the other members'. Remove the member, and add it again with an empty data directory"
    }

    /// Nil while the member has enough memory.
    package static func memory(_ report: MemberReport) -> String? {
        let limit = "the memory limit of \(report.memoryLimitBytes >> 20) MiB"
        if report.storeMemoryPercent >= fullnessMax {
            return
                "the store takes \(report.storeMemoryPercent) % of what \(limit) allows. Writes fail at 100 %. Delete what fills it, or give the member more memory."
        }
        guard report.memoryLimitBytes > 0, report.residentBytes >= report.memoryLimitBytes / 100 * UInt64(fullnessMax)
        else {
            return nil
        }
        return
            "\(report.residentBytes >> 20) MiB of \(limit) are in use, so large responses wait. Find the clients that do not read, or give the member more memory."
    }

    /// What fills the store; nil while no member is nearly full. All members have the same data, so one report is
    /// enough.
    package static func usage(among members: [MemberOverview]) -> String? {
        members.compactMap(\.report?.usage).first { !$0.isEmpty }.map { "most of the store's memory is taken by \($0)" }
    }

    /// For a mirror that could not take over, or would lose much.
    package static func mirror(_ report: MemberReport) -> String {
        "this mirror is \(report.mirror). Check that `holdfast mirror start` runs."
    }

    /// The end of a summary; empty unless the cluster is a mirror.
    package static func mirrorState(among members: [MemberOverview]) -> String {
        let state = members.compactMap(\.report).max { $0.applied < $1.applied }?.mirror ?? ""
        return state.isEmpty ? "" : "; a mirror that serves no clients, \(state)"
    }

    static let noLeader =
        "no leader: writes and linearizable reads fail. If this lasts for more than a few seconds, check the network between the members, and their disks."

    package static let writeOutage =
        "no write succeeds: the leader has no quorum that can store entries. Start the missing members, and free or repair the disks of the others."

    package static func corruptAndRemoved(_ member: String) -> String {
        "CORRUPT alarm of \(member), which was removed. Unless it stops writes for a move, run: holdfast alarm disarm --force"
    }

    package static func slowness(of member: String, _ cause: String) -> String {
        "\(member) is slow: \(cause). Check its machine."
    }

    /// One text for each pair of running members with a link that does not work.
    ///
    /// - Parameter members: only those that are known to run, with their reports if these are known.
    package static func blockedLinks(among members: [MemberOverview]) -> [String] {
        func misses(_ one: MemberOverview, _ other: MemberOverview) -> Bool {
            one.report?.unheard.contains(other.id) == true
        }
        return members.flatMap { receiver in
            members.filter { misses(receiver, $0) }.compactMap { sender -> String? in
                guard misses(sender, receiver) else {
                    return
                        "messages from \(sender.name) do not reach \(receiver.name), although both run. Check the network and the firewall from \(sender.name) to the peer URL of \(receiver.name)."
                }
                guard receiver.name < sender.name else { return nil }
                return
                    "\(receiver.name) and \(sender.name) do not reach each other, although both run. Check the network and the firewall between their peer URLs."
            }
        }
    }

    package static let nearlyFull = "Writes fail at 100 %. Delete what fills it, or raise --quota-backend-bytes."
}
