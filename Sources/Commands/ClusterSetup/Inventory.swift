internal import ServerConfiguration
internal import TLS

/// The certificates in the folders of a setup directory, and the copies that `authority` keeps of them.
///
/// People copy, move and restore these folders one by one, so each command compares them before it writes.
struct Inventory {
    private let path: String
    private let members: [String]
    /// The users that have a folder, without root.
    let users: [String]

    init(_ path: String) throws {
        self.path = path
        members = try SetupFile.folders(in: "\(path)/members")
        users = try SetupFile.folders(in: "\(path)/users")
    }

    static func folder(ofUser user: String) -> String { user == "root" ? "operator" : "users/\(user)" }

    func issued(to folder: String) throws -> [CertificateFields] {
        try SetupFile.certificates(in: "\(path)/authority/issued/\(folder)")
    }

    /// The copies of a folder's certificates, the oldest first.
    func copies(of folder: String, named file: String) throws -> [SetupFile] {
        let records = "\(path)/authority/issued/\(folder)"
        return try SetupFile.names(in: records).filter { $0.hasPrefix("\(file)-") }.map { SetupFile(records, $0) }
    }

    /// For how many days the last certificate of a folder was made.
    func days(of folder: String) throws -> Int64? {
        try issued(to: folder).last.map { max(1, ($0.ends - $0.begins) / 86_400) }
    }

    /// Throws unless the members' folders are those of the list.
    ///
    /// - Parameter optional: members that may have a folder or none.
    func check(members listed: [String], optional: [String]) throws {
        if let name = members.first(where: { !listed.contains($0) && !optional.contains($0) }) {
            throw SetupError(
                unchanged: """
                    \(path)/members/\(name) exists, but the list has no such member. Move the folder away if that member is new or has left. \
                    If \(name) is in the cluster, authority is an old copy: put the newest one back. If that is lost, add --recover and all --members.
                    """)
        }
        // A file that is written again would lack the operator's settings.
        for name in listed where !optional.contains(name) {
            let file = SetupFile("\(path)/members/\(name)", "holdfast.yaml")
            guard try !file.exists else { continue }
            throw SetupError(
                unchanged:
                    "\(file.path) is missing. Copy the whole folder back from the member. If the member is gone, add --remove \(name). For a cluster that has never started, use a new directory."
            )
        }
    }

    func configuration(of member: PlannedMember) -> SetupFile {
        SetupFile("\(path)/members/\(member.name)", "holdfast.yaml")
    }

    /// The lines of a setting in a member's configuration, without comments; empty if it is missing.
    func setting(_ key: String, of member: PlannedMember) throws -> String {
        let lines = try configuration(of: member).read().split(separator: "\n")
            .filter { !$0.hasPrefix("#") }.map { $0.split(separator: " #", omittingEmptySubsequences: false)[0] }
            .drop { $0.prefix { $0 != ":" }.filter { !" '\"".contains($0) } != key }
        return
            (Array(lines.prefix(1)) + lines.dropFirst().prefix { $0.isEmpty || $0.hasPrefix(" ") || $0.hasPrefix("-") })
            .filter { !$0.allSatisfy(\.isWhitespace) }.joined(separator: "\n")
    }

    /// The values of a setting whose values have no spaces, however the list is written.
    static func values(in setting: String) -> [String] {
        let list = setting.drop { $0 != ":" }.dropFirst().split { $0.isWhitespace || ",'\"".contains($0) }
        return list.map { String($0.trimmingPrefix("[").dropLast($0.hasSuffix("]") ? 1 : 0)) }
            .filter { $0 != "-" && !$0.isEmpty }
    }

    func urls(_ key: String, of member: PlannedMember) throws -> [Endpoint] {
        Self.values(in: try setting(key, of: member)).compactMap { try? Endpoint.read($0[...], hosts: .anyName) }
    }

    /// The hosts of the member's address and of the URLs in a setting.
    func hosts(_ key: String, of member: PlannedMember) throws -> Set<String> {
        Set(try ([member.client] + urls(key, of: member)).map(\.address))
    }

    /// Throws if the member's certificate has got a name since `authority` was copied, and a renewal would drop it.
    func check(namesOf member: PlannedMember, balancer: [String]) throws {
        let file = SetupFile("\(path)/members/\(member.name)", "server.crt")
        let (found, records) = (try file.certificates.first, try issued(to: "members/\(member.name)"))
        guard let found, !records.contains(found) else { return }
        let own = try hosts("advertise-client-urls", of: member).map { try Balancer.host($0) }
        let known = own + balancer + Balancer.hosts(of: records.last { !$0.isForClients })
        let names = Balancer.hosts(of: found).filter { !known.contains($0) }
        guard !names.isEmpty else { return }
        throw SetupError(
            unchanged:
                "\(file.path) is newer than authority, and is also for \(names.joined(separator: ", ")). Add --balancer with all names to keep, or --balancer '' for none."
        )
    }

    /// Throws unless the member advertises the address that its certificates will have.
    func check(addressOf member: PlannedMember) throws {
        guard try !urls("advertise-client-urls", of: member).contains(member.client) else { return }
        throw SetupError(
            unchanged: """
                \(path)/members/\(member.name)/holdfast.yaml does not advertise \(member.client). Copy the folder back from the member. \
                If the member has moved, add --recover and all --members with their present addresses.
                """)
    }

    /// Throws unless each folder has certificates that these CAs' records list for it, and no unknown CA.
    ///
    /// - Returns: with `recovers`, the certificates that the records lack.
    func check(
        clients: Authority, peers: (_ member: String) -> Authority, except removed: [String] = [],
        recovers: Bool = false
    ) throws -> [(folder: String, file: SetupFile)] {
        let expected =
            members.filter { !removed.contains($0) }.flatMap {
                [($0, "members/\($0)", "server.crt", clients), ($0, "members/\($0)", "peer.crt", peers($0))]
            } + [("root", "operator", "user.crt", clients)] + users.map { ($0, "users/\($0)", "user.crt", clients) }
        var unrecorded: [(String, SetupFile)] = []
        for (owner, folder, name, authority) in expected {
            let file = SetupFile("\(path)/\(folder)", name)
            guard let found = try file.certificates.first, try !issued(to: folder).contains(found) else {
                try authority.checkCopy(in: "\(path)/\(folder)")
                continue
            }
            guard found.commonName == owner, folder != "users/root" else {
                throw SetupError(
                    unchanged:
                        "\(file.path) is the certificate of \(found.subject). Move the copied or renamed folder away, and put the right one back if there is one."
                )
            }
            guard authority.isIssuer(of: found) || authority.replacesIssuer(of: found) else {
                throw SetupError(
                    unchanged: """
                        \(file.path) is from another CA, \(found.issuer). If it belongs elsewhere, move it away. \
                        If the CA was replaced, authority is an old copy: put the newest one back, or replace the CA again.
                        """)
            }
            guard recovers else {
                throw SetupError(
                    unchanged:
                        "authority has no record of \(file.path), so it is an old copy. Put the newest one back. If that is lost, run `holdfast setup` with --recover and all --members."
                )
            }
            try authority.checkNewerCopy(in: "\(path)/\(folder)")
            unrecorded.append((folder, file))
        }
        return unrecorded
    }
}
