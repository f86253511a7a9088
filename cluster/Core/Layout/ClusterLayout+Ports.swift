/// The default ports of new clusters, and layouts with individually chosen ports instead of consecutive ones.
extension ClusterLayout {
    /// The client ports of etcd's local example. Each peer port is the next higher one. All are below 32768, where Linux
    /// starts to allocate ports for outgoing connections.
    private static let exampleClientPorts = [2379, 22379, 32379]

    /// The layout of a new cluster if no port was given.
    public static func forNewCluster(memberCount: Int = defaultMemberCount) throws(LayoutError) -> ClusterLayout {
        guard (1...exampleClientPorts.count).contains(memberCount) else {
            return try ClusterLayout(memberCount: memberCount)
        }
        let clientPorts = Array(exampleClientPorts.prefix(memberCount))
        return try ClusterLayout(clientPorts: clientPorts, peerPorts: clientPorts.map { $0 + 1 })
    }

    /// - Parameters:
    ///   - clientPorts: one port for each member, in member order.
    ///   - peerPorts: likewise.
    ///   - numbers: the numbers of the members, if members were added or removed.
    init(clientPorts: [Int], peerPorts: [Int], numbers: [Int]? = nil) throws(LayoutError) {
        guard (1...Self.membersMax).contains(clientPorts.count), peerPorts.count == clientPorts.count else {
            throw LayoutError("1 to \(Self.membersMax) members need a client port and a peer port each")
        }
        hasChanged = numbers != nil
        let numbers = numbers ?? Array(1...clientPorts.count)
        guard numbers.count == clientPorts.count, numbers == (1...Self.membersMax).filter(numbers.contains) else {
            throw LayoutError("members need different numbers from 1 to \(Self.membersMax)")
        }
        var used: Set<Int> = []
        for port in clientPorts + peerPorts {
            guard (1...Int(UInt16.max)).contains(port) else {
                throw LayoutError("port \(port): use a number from 1 to \(UInt16.max)")
            }
            guard used.insert(port).inserted else { throw LayoutError("port \(port) is used twice") }
        }
        members = clientPorts.indices.map {
            MemberSpec(
                number: numbers[$0], clientPort: UInt16(clamping: clientPorts[$0]),
                peerPort: UInt16(clamping: peerPorts[$0])
            )
        }
    }

    /// The layout after a member was added or removed.
    init(changedTo members: [MemberSpec]) throws(LayoutError) {
        let members = members.sorted { $0.number < $1.number }
        try self.init(
            clientPorts: members.map { Int($0.clientPort) }, peerPorts: members.map { Int($0.peerPort) },
            numbers: members.map(\.number))
    }

    /// A member to add. It has the lowest free number, and the ports that it would have in a new cluster if they are free.
    /// Nil if no number or no ports are left.
    ///
    /// - Parameter names: of members that were added by hand.
    func nextMember(except names: [String], isFree: (UInt16) -> Bool) -> MemberSpec? {
        guard let number = nextNumber(except: names) else { return nil }
        func example(_ number: Int) -> Int {
            Self.exampleClientPorts[min(number, 3) - 1] + 2 * max(0, number - 3)
        }
        let (first, used) = (members[0], Set(clientPorts + peerPorts))
        let isExample = members.contains {
            $0.peerPort == example($0.number) + 1 && $0.clientPort == example($0.number)
        }
        let client = isExample ? example(number) : Int(first.clientPort) - first.number + number
        let peer = isExample ? client + 1 : Int(first.peerPort) - first.number + number
        func port(from start: Int, except other: UInt16?) -> UInt16? {
            (start..<start + 1_000).lazy.compactMap(UInt16.init(exactly:))
                .first { $0 != 0 && $0 != other && !used.contains(Int($0)) && isFree($0) }
        }
        guard let clientPort = port(from: client, except: nil), let peerPort = port(from: peer, except: clientPort)
        else { return nil }
        return MemberSpec(number: number, clientPort: clientPort, peerPort: peerPort)
    }

    /// The lowest number whose name is free.
    func nextNumber(except names: [String]) -> Int? {
        let taken = Set(members.map(\.name) + names)
        return (1...Self.membersMax).first { !taken.contains("m\($0)") }
    }

    /// The same members with other client ports.
    func withClientPortBase(_ base: Int) throws(LayoutError) -> ClusterLayout {
        if !hasChanged, let peerPortBase {
            return try ClusterLayout(memberCount: memberCount, clientPortBase: base, peerPortBase: peerPortBase)
        }
        do throws(LayoutError) {
            return try ClusterLayout(
                clientPorts: members.map { base + $0.number }, peerPorts: peerPorts,
                numbers: hasChanged ? members.map(\.number) : nil)
        } catch {
            let ports = peerPorts.map(String.init).joined(separator: ", ")
            throw LayoutError("--client-port \(base): \(error); the peer ports are \(ports)")
        }
    }

    var clientPorts: [Int] { members.map { Int($0.clientPort) } }
    var peerPorts: [Int] { members.map { Int($0.peerPort) } }

    /// The values of `--client-port` and `--peer-port`: member `i` uses the port base + `i`. Nil if the ports are not consecutive.
    public var peerPortBase: Int? { base(of: peerPorts) }

    private func base(of ports: [Int]) -> Int? {
        let bases = Set(zip(ports, members).map { $0 - $1.number })
        return bases.count == 1 ? bases.first : nil
    }
}
