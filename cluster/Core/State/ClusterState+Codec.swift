extension ClusterState {
    /// Larger files are rejected as foreign.
    static let bytesMax = 4096

    private static let title = "holdfast cluster state 1"
    private static let end = "end"

    /// A readable text with one entry per line. The last line is `end`, so that a truncated file is detected.
    public func encoded() -> [UInt8] {
        var lines = [Self.title, "members \(layout.memberCount)"]
        if layout.hasChanged { lines.append(Self.line("numbers", layout.members.map(\.number))) }
        lines += [Self.line("client-ports", layout.clientPorts), Self.line("peer-ports", layout.peerPorts)]
        if let supervisor { lines.append("supervisor \(supervisor.pid) \(supervisor.startedAt)") }
        for member in layout.members {
            guard let process = process(of: member) else { continue }
            lines.append("\(member.name) \(process.pid) \(process.startedAt)")
        }
        for (index, group) in faults.groups.enumerated() { lines.append(Self.line("group-\(index)", group)) }
        for (member, delay) in faults.delays.sorted(by: { $0.key < $1.key }) {
            lines.append("slow-m\(member) \(delay)")
        }
        lines.append(Self.end)
        return Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    /// Nil unless `bytes` has the format of ``encoded()``. The lines may be in any order.
    public init?(decoding bytes: [UInt8]) {
        guard bytes.count <= Self.bytesMax, bytes.last == UInt8(ascii: "\n") else { return nil }
        var lines = String(decoding: bytes.dropLast(), as: UTF8.self)
            .split(separator: "\n", omittingEmptySubsequences: false)
        guard lines.first == Self.title[...], lines.popLast() == Self.end[...] else { return nil }
        var values: [Substring: [Substring]] = [:]
        for line in lines.dropFirst() {
            let words = line.split(separator: " ", omittingEmptySubsequences: false)
            guard let name = words.first, values.updateValue(Array(words.dropFirst()), forKey: name) == nil else {
                return nil
            }
        }
        func take(_ name: String) -> [Substring]? { values.removeValue(forKey: name[...]) }

        guard let memberCount = Self.number(take("members")) else { return nil }
        let stored: ClusterLayout?
        if let clientPorts = take("client-ports"), let peerPorts = take("peer-ports") {
            stored = try? ClusterLayout(
                clientPorts: Self.numbers(clientPorts), peerPorts: Self.numbers(peerPorts),
                numbers: take("numbers").map(Self.numbers))
        } else if let clientPort = Self.number(take("client-port")), let peerPort = Self.number(take("peer-port")) {
            stored = try? ClusterLayout(memberCount: memberCount, clientPortBase: clientPort, peerPortBase: peerPort)
        } else {
            stored = nil
        }
        guard let layout = stored, layout.memberCount == memberCount else { return nil }
        self.init(layout: layout)
        if let words = take("supervisor") {
            // In a container the supervisor may have PID 1.
            guard let mark = Self.mark(words, from: 1) else { return nil }
            supervisor = mark
        }
        for member in layout.members {
            guard let words = take(member.name) else { continue }
            guard let mark = Self.mark(words, from: 2) else { return nil }
            setProcess(mark, of: member)
        }
        var (groups, delays) = ([[Int]](), [Int: Int]())
        while let words = take("group-\(groups.count)") { groups.append(Self.numbers(words)) }
        for member in layout.members {
            if let words = take("slow-\(member.name)") { delays[member.number] = Self.number(words) ?? 0 }
        }
        guard values.isEmpty, groups.joined().allSatisfy({ layout.member(named: "m\($0)") != nil }),
            let faults = NetworkFaults(groups: groups, delays: delays)
        else { return nil }
        self.faults = faults
    }

    /// 0 for a word that is not a number.
    private static func numbers(_ words: [Substring]) -> [Int] { words.map { number([$0]) ?? 0 } }

    private static func line(_ name: String, _ numbers: [Int]) -> String {
        ([name] + numbers.map(String.init)).joined(separator: " ")
    }

    private static func number(_ words: [Substring]?) -> Int? {
        guard let words, words.count == 1, let number = Int(words[0]), number >= 0 else { return nil }
        return number
    }

    /// Rejects 0 and negative PIDs, because kill(2) would signal whole process groups.
    private static func mark(_ words: [Substring], from pidMin: Int32) -> ProcessIdentity? {
        guard words.count == 2, let pid = Int32(words[0]), pid >= pidMin, let startedAt = UInt64(words[1]) else {
            return nil
        }
        return ProcessIdentity(pid: pid, startedAt: startedAt)
    }
}
