internal import ServerConfiguration

/// What all runs of `setup` have said about a cluster and its further sites.
struct ClusterPlan {
    private static let membersMax = 32
    private static let noRecipient = "none"

    /// Distinguishes the cluster, and its CAs, from others.
    private(set) var token = ""
    /// The public key of the first backups; nil if they are not encrypted.
    private(set) var recipient: String?
    /// The lines that the present members have in place of that. They are not stored.
    var recipientSetting: String?
    /// The port for probes that new configurations get. It is not stored either.
    var probePort: UInt16?
    /// The hosts under which clients reach any member.
    var balancerNames: [String] = []
    /// Whether members run in their folders, and not from the package's paths.
    private(set) var isInPlace = false
    /// In the order in which they were added.
    private(set) var members: [PlannedMember] = []

    init(token: String, recipient: String?, isInPlace: Bool) {
        (self.token, self.recipient, self.isInPlace) = (token, recipient, isInPlace)
    }

    /// The first one is empty.
    var sites: [String] { Set(members.map(\.site)).sorted() }

    func members(of site: String) -> [PlannedMember] { members.filter { $0.site == site } }

    func token(of site: String) -> String { site.isEmpty ? token : "\(token)-\(site)" }

    /// Replaces the members of a site, as if it were new.
    mutating func replace(_ given: [PlannedMember], of site: String) throws(SetupError) {
        members.removeAll { $0.site == site }
        _ = try change(adding: given, to: site, removing: [])
    }

    /// Returns the members that are new. One that is both removed and given is replaced.
    mutating func change(adding given: [PlannedMember], to site: String, removing: [String]) throws(SetupError)
        -> [PlannedMember]
    {
        let (joins, hadFirstSite) = (!members(of: site).isEmpty, !members(of: "").isEmpty)
        if let unknown = removing.first(where: { name in !members.contains { $0.name == name } }) {
            throw SetupError("there is no member \(unknown), only \(members.map(\.name).joined(separator: ", "))")
        }
        members.removeAll { removing.contains($0.name) }
        guard joins || !given.isEmpty else { throw SetupError("a new cluster needs --members NAME=HOST,…") }
        // A further site can be given up.
        if (hadFirstSite && members(of: "").isEmpty) || (joins && !given.isEmpty && members(of: site).isEmpty) {
            throw SetupError("one of the present members must stay: new ones join the running cluster")
        }
        let kept = members.count
        for var member in given
        where !members(of: site).contains(where: { $0.name == member.name && $0.client == member.client }) {
            for (place, other) in members.enumerated() {
                guard other.name != member.name else {
                    let advice = place < kept ? ". To replace it by a new member, add --remove \(other.name)" : ""
                    throw SetupError("\(other.name) has the address \(other.client.place) already\(advice)")
                }
                guard Set([other.client, other.peer]).isDisjoint(with: [member.client, member.peer]) else {
                    throw SetupError("\(other.name) and \(member.name) share a port: each uses its port and the next")
                }
            }
            (member.joins, member.site) = (joins, site)
            members.append(member)
            guard members.count <= Self.membersMax else { throw SetupError("at most \(Self.membersMax) members") }
        }
        return Array(members[kept...])
    }

    /// Throws if a member could not listen on the port for probes.
    func checkProbePort() throws(SetupError) {
        guard let probePort else { return }
        for (place, member) in members.enumerated() {
            if [member.client.port, member.peer.port].contains(probePort) {
                throw SetupError(
                    unchanged: "\(member.name) needs the port \(probePort) for clients or peers, not for probes.")
            }
            if let other = members[..<place].first(where: { $0.client.host == member.client.host }) {
                throw SetupError(
                    unchanged:
                        "\(other.name) and \(member.name) share a host, so they cannot both have the port \(probePort) for probes. Give each its own \(Inventory.probeKey) in holdfast.yaml."
                )
            }
        }
    }

    /// The `--initial-cluster` of a member: the cluster as it is at the member's first start.
    func initialCluster(of member: PlannedMember) -> String {
        let members = members(of: member.site)
        let listed = member.joins ? members.prefix { $0 != member } + [member] : members.prefix { !$0.joins }
        return listed.map { "\($0.name)=\($0.peer)" }.joined(separator: ",")
    }

    // MARK: The file

    var text: String {
        "token \(token)\nrecipient \(recipient ?? Self.noRecipient)\nin-place \(isInPlace)\n"
            + balancerNames.map { "balancer \($0)\n" }.joined()
            + sites.map { site in
                (site.isEmpty ? "" : "site \(site)\n")
                    + members(of: site).map { "\($0.joins ? "added" : "member") \($0.name)=\($0.client.place)\n" }
                    .joined()
            }.joined()
    }

    init(_ text: String) throws(SetupError) {
        var site = ""
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ")
            switch words.count == 2 ? words[0] : "" {
            case "token": token = String(words[1])
            case "recipient": recipient = String(words[1])
            case "in-place": isInPlace = words[1] == "true"
            case "balancer": balancerNames.append(try Balancer.host(words[1]))
            case "site":
                site = String(words[1])
                try SetupError.check(name: site)
            case "member", "added":
                members.append(try PlannedMember(words[1]))
                members[members.count - 1].joins = words[0] == "added"
                members[members.count - 1].site = site
            default: throw SetupError("the line \"\(line.prefix(80))\" is not valid")
            }
        }
        guard !token.isEmpty, recipient != nil, !members.isEmpty else { throw SetupError("it is incomplete") }
        if recipient == Self.noRecipient { recipient = nil }
    }
}
