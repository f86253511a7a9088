/// The messages in a member's log since its start that concern the state of its disk.
public struct MemberLogSummary: Hashable, Sendable {
    /// A damaged position that the member reported.
    public struct Place: Hashable, Sendable {
        public var file: String
        public var offset: Int
    }

    public private(set) var places: [Place] = []
    /// The member reported that it has lost acknowledged entries.
    public private(set) var isRepairing = false
    /// The number of entries recovered from peers.
    public private(set) var recalled: UInt64 = 0
    /// The leader's snapshot replaced the lost data.
    public private(set) var tookSnapshot = false
    /// The repair is complete.
    public private(set) var isRepaired = false
    /// The member accepts connections.
    public private(set) var isServing = false
    /// The error message with which the member exited.
    public private(set) var exitMessage: String?

    /// Whether this message tells the operator to remove the member and add it again.
    var namesReplacement: Bool {
        let text = exitMessage?.lowercased() ?? ""
        return text.contains("remove") && text.contains("add it again")
    }

    public init(_ log: String) {
        // The last line may be incomplete.
        for line in log.split(separator: "\n", omittingEmptySubsequences: false).dropLast() { take(line) }
    }

    private mutating func take(_ line: Substring) {
        if line.hasPrefix("holdfast: ") {
            exitMessage = String(line.dropFirst("holdfast: ".count))
        } else if line.contains("log damaged:") || line.contains("found earlier damage in the log") {
            guard let file = Self.field("file", of: line), let word = Self.field("offset", of: line),
                let offset = Int(word)
            else { return }
            places.append(Place(file: String(file), offset: offset))
        } else if line.contains("recovering lost log entries from peers")
            || line.contains("was set back to an earlier copy")
        {
            isRepairing = true
        } else if line.contains("recovered lost log entries from a peer") {
            guard let first = Self.field("first", of: line).flatMap({ UInt64($0) }),
                let last = Self.field("last", of: line).flatMap({ UInt64($0) }), first <= last
            else { return }
            recalled += last - first + 1
        } else if line.contains("installed a snapshot from the leader") {
            tookSnapshot = true
        } else if line.contains("log repaired:") {
            isRepaired = true
        } else if line.contains("ready to serve clients") {
            isServing = true
        }
    }

    private static func field(_ name: String, of line: Substring) -> Substring? {
        let word = line.split(separator: " ").last { $0.hasPrefix("\(name)=") }
        return word?.dropFirst(name.count + 1)
    }
}
