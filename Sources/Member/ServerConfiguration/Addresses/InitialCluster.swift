internal import Bytes
public import Identifiers

/// The initial members of a new cluster, and the IDs that each of them derives from the same list.
public struct InitialCluster: Hashable, Sendable {
    public struct Member: Hashable, Sendable {
        public var name: String
        /// Sorted by their text, without duplicates.
        public var peerURLs: [Endpoint]

        public init(name: String, peerURLs: [Endpoint]) {
            self.name = name
            self.peerURLs = peerURLs.sorted { $0.description < $1.description }
        }
    }

    /// Distinguishes clusters with the same addresses.
    public var token: String
    /// Sorted by name.
    public var members: [Member]

    public init(token: String, members: [Member]) {
        self.token = token
        self.members = members.sorted { Self.isOrdered($0.name, before: $1.name) }
    }

    public func member(named name: String) -> Member? {
        members.first { $0.name.utf8.elementsEqual(name.utf8) }
    }

    /// The ID of a member: the same on every member, whatever the order of the lists. Never 0.
    public func id(of member: Member) -> MemberID {
        var hash = StableHash()
        hash.add(Array("member".utf8))
        hash.add(Array(token.utf8))
        for url in member.peerURLs { hash.add(Array(url.description.utf8)) }
        return MemberID(Self.neverZero(hash))
    }

    /// The ID of the cluster: a hash of its token and of all its members' IDs. Never 0.
    public var clusterID: UInt64 {
        var hash = StableHash()
        hash.add(Array("cluster".utf8))
        hash.add(Array(token.utf8))
        for id in members.map({ id(of: $0) }).sorted() { hash.add(id.rawValue) }
        return Self.neverZero(hash)
    }

    private static func neverZero(_ hash: StableHash) -> UInt64 { hash.value == 0 ? 1 : hash.value }

    /// Compares bytes, because `String` compares canonical equivalents.
    private static func isOrdered(_ one: String, before other: String) -> Bool {
        one.utf8.lexicographicallyPrecedes(other.utf8)
    }
}

extension InitialCluster {
    /// Parses `name=url,name=url`. A name that occurs more than once has several URLs.
    /// Their hosts may be names, which are resolved only when a member is dialed.
    ///
    /// In etcd, blanks around a name belong to it. Here they do so only in the name of this member.
    public static func read(
        _ text: String, token: String, subject: String, for own: String
    ) throws(SettingsError) -> InitialCluster {
        var members: [Member] = []
        var owners: [Endpoint: String] = [:]
        // Loops of templates leave a comma at the end.
        let items = text.split(separator: ",")
        for item in items.isEmpty ? [""] : items {
            guard let equals = item.firstIndex(of: "="), equals != item.startIndex else {
                throw SettingsError(subject, "\(SettingsText.quoted(item)) is not of the form name=http://host:port")
            }
            let written = String(item[..<equals])
            let name = written == own ? written : SettingsText.trimmed(written)
            let url: Endpoint
            do throws(Endpoint.Malformed) {
                url = try Endpoint.read(
                    SettingsText.trimmed(item[item.index(after: equals)...])[...], hosts: .anyName, allowsAnyPort: true)
            } catch {
                throw SettingsError(subject, error.reason)
            }
            if let owner = owners.updateValue(name, forKey: url) {
                throw SettingsError(
                    subject,
                    "\(url) is listed twice, for \(SettingsText.quoted(owner)) and \(SettingsText.quoted(name))")
            }
            if let known = members.firstIndex(where: { $0.name.utf8.elementsEqual(name.utf8) }) {
                members[known] = Member(name: name, peerURLs: members[known].peerURLs + [url])
            } else {
                members.append(Member(name: name, peerURLs: [url]))
            }
            guard members.count <= SettingsLimits.membersMax,
                owners.count <= SettingsLimits.urlsPerListMax * members.count
            else {
                throw SettingsError(
                    subject,
                    "at most \(SettingsLimits.membersMax) members with \(SettingsLimits.urlsPerListMax) URLs each "
                        + "are allowed"
                )
            }
        }
        // A single member needs no address. With such a URL, other members would connect to themselves.
        if members.count > 1, let useless = owners.keys.first(where: \.isUnreachable) {
            throw SettingsError(subject, "\(useless) cannot be reached by other members; use another address")
        }
        let cluster = InitialCluster(token: token, members: members)
        guard Set(cluster.members.map { cluster.id(of: $0) }).count == members.count else {
            throw SettingsError(
                subject, "two members get the same ID from their URLs; use another --initial-cluster-token")
        }
        return cluster
    }
}
