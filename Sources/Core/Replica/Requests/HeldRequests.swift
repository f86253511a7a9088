/// Requests that were not handed to a leader, in order of arrival. They are certainly not applied.
struct HeldRequests: Sendable {
    private(set) var requests: [Request] = []
    private(set) var commandBytes = 0
    private var writes = 0

    var isEmpty: Bool { requests.isEmpty }
    var count: Int { requests.count }
    var hasWrites: Bool { writes > 0 }
    /// The earliest ``Request/cameAfter`` of a held write; nil if there is none.
    var writesSince: UInt64? { hasWrites ? requests.lazy.filter(\.isWrite).map(\.cameAfter).min() : nil }

    mutating func append(_ request: Request) {
        requests.append(request.unshared)
        commandBytes += request.commandBytes
        if request.isWrite { writes += 1 }
    }

    mutating func takeAll() -> [Request] {
        defer { self = HeldRequests() }
        return requests
    }

    /// Removes the matching requests and returns them in order.
    @discardableResult
    mutating func removeAll(where matches: (Request) -> Bool) -> [Request] {
        guard !requests.isEmpty else { return [] }
        var removed: [Request] = []
        requests.removeAll { request in
            guard matches(request) else { return false }
            removed.append(request)
            return true
        }
        for request in removed {
            commandBytes -= request.commandBytes
            if request.isWrite { writes -= 1 }
        }
        return removed
    }
}

extension Request {
    /// The encoded size of the command or membership change; 0 for other requests.
    var commandBytes: Int {
        switch operation {
        case .write(let command): command.count
        case .changeMembership(let change): change.byteCount
        case .read, .transferLeadership: 0
        }
    }

    /// A copy whose command has its own array. A shared array would keep the commands of finished requests in memory,
    /// and no limit counts those.
    var unshared: Request {
        guard case .write(let command) = operation, command.count < Self.sharedCommandBytesMax else { return self }
        var copy = self
        copy.operation = .write(command: command.withUnsafeBytes { [UInt8]($0) })
        return copy
    }

    var isMembershipChange: Bool {
        if case .changeMembership = operation { true } else { false }
    }

    var isWrite: Bool {
        switch operation {
        case .write: true
        case .read, .changeMembership, .transferLeadership: false
        }
    }
}
