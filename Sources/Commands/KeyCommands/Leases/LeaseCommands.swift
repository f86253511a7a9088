package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// The group of `lease` commands.
package enum LeaseCommands {
    package static let entry = CommandEntry(
        group: "lease", "grant, renew, list and revoke leases, which delete their keys when they expire",
        [
            LeaseGrantCommand.entry, LeaseRevokeCommand.entry, LeaseTimeToLiveCommand.entry, LeaseListCommand.entry,
            LeaseKeepAliveCommand.entry,
        ])
}

extension FlagValueType where Value == LeaseID {
    /// A lease ID in hexadecimal, as the commands and etcdctl print it.
    static let lease = Self(placeholder: "LEASE", allowed: "a lease ID such as 32695410dcc0ca06") { LeaseID(hex: $0) }
}

extension LeaseID {
    /// Parses the first argument.
    init(_ line: ParsedArguments) throws(UsageError) {
        guard let lease = LeaseID(hex: line.words[0]) else {
            throw line.problem(
                "\(UsageError.quoted(line.words[0])): use \(FlagValueType<LeaseID>.lease.allowed)")
        }
        self = lease
    }
}

/// `lease list`: lists all leases.
package struct LeaseListCommand: ResponseCommand {
    static let entry = CommandEntry(
        "list", [], "list all active leases", examples: [.init("lease list", "one on each line")]
    ) { line throws(UsageError) in LeaseListCommand() }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: LeaseLeasesResponse = try await context.withClient { client in
            do throws(HoldfastError) {
                return try await client.ask(.leaseLeases, LeaseLeasesRequest())
            } catch {
                guard context.dialect == .holdfast else { throw error }
                var own = LeaseLeasesResponse()
                let found = try await client.readableParts(after: error, .inspectLeases) { page in
                    own.header = page.header
                    return (page.leases.map { LeaseStatus(id: $0.id) }, page.next)
                }
                own.leases = found
                return own
            }
        }
        let names = response.leases.map { LeaseID($0.id).padded }
        // `holdfast` prints no title, because existing scripts expect a lease on each line.
        let title = context.dialect == .etcdctl ? ["found \(names.count) leases"] : []
        try context.show(response, Lines(title + names), table: TextTable(["lease"], names.map { [$0] }))
        return .done
    }
}

/// `lease revoke`: revokes a lease.
package struct LeaseRevokeCommand: ResponseCommand {
    private static let isImmediate = Flag(
        "now", "end the lease at once, as etcdctl does; only for a client that you know to be stopped")

    static let entry = CommandEntry(
        "revoke", ["LEASE"], "revoke a lease, and delete all keys attached to it",
        details: """
            If the lease holds a lock, a partition or a queue item, or has won an election, its client may still be working. The lease's fencing tokens are then stale at once,
            and it cannot be renewed. But it ends only when the client has stopped or the TTL is over, so that the next holder does not work at the same time.
            """,
        flags: [isImmediate],
        examples: [.init("lease revoke 32695410dcc0ca06", "with the ID that `lease grant` and `lease list` print")]
    ) { line throws(UsageError) in try LeaseRevokeCommand(line) }

    let lease: LeaseID
    let isImmediate: Bool

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        (lease, isImmediate) = (try LeaseID(line), try line.has(Self.isImmediate))
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let result = try await context.withClient { client in
            guard !isImmediate, context.dialect == .holdfast else { return try await client.endLease(lease) }
            do throws(HoldfastError) {
                return try await client.breakLease(lease)
            } catch {
                guard error.isFromEtcd else { throw error }
                return try await client.endLease(lease)
            }
        }
        var response = LeaseRevokeResponse()
        response.header = result.header
        let remaining = result.remainingMilliseconds
        try context.show(
            response, Lines(result.sentence),
            adding: [("id", .number(lease.number))] + (remaining > 0 ? [("remaining_ms", .unsigned(remaining))] : []),
            table: remaining > 0
                ? TextTable(["lease broken", "ends within"], [[lease.padded, remaining.asSeconds]])
                : TextTable(["lease revoked"], [[lease.padded]]))
        return .done
    }
}

/// `lease grant`: creates a lease.
package struct LeaseGrantCommand: ResponseCommand {
    private static let id = Flag("id", .lease, "ID of the lease (default: chosen by the cluster)")

    static let entry = CommandEntry(
        "grant", ["TTL"], "create a lease that expires after TTL unless it is renewed, and print its ID",
        details:
            "TTL is a time such as 60s, or a number of seconds. With -w json, `fence` is the lease's token for HOLDFAST_FENCE.",
        flags: [id],
        examples: [.init("lease grant 60s", "then: holdfast put workers/7 busy --lease LEASE")]
    ) { line throws(UsageError) in try LeaseGrantCommand(line) }

    let request: LeaseGrantRequest

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        let text = line.words[0]
        let kind = FlagValueType<Duration>.durationOrSeconds
        guard let time = kind.read(text) else {
            throw line.problem("TTL \(UsageError.quoted(text)): use \(kind.allowed)")
        }
        let (seconds, attoseconds) = time.components
        request = LeaseGrantRequest(
            ttl: seconds + (attoseconds > 0 ? 1 : 0), id: try line.value(of: Self.id)?.number ?? 0)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let (response, fence) = try await context.withClient { try await $0.changeWithFence(.leaseGrant, request) }
        let name = LeaseID(response.id).padded
        try context.show(
            response, Lines("lease \(name) granted with TTL(\(response.ttl)s)"),
            adding: [("id", .number(response.id)), ("ttl", .number(response.ttl))]
                + (fence.map { [("fence", .text($0))] } ?? []),
            table: TextTable(["lease", "ttl"], [[name, "\(response.ttl)s"]]))
        return .done
    }
}

/// `lease keep-alive`: renews a lease repeatedly.
package struct LeaseKeepAliveCommand: ResponseCommand {
    private static let once = Flag("once", "renew the lease once")

    static let entry = CommandEntry(
        "keep-alive", ["LEASE"], "renew a lease until Ctrl-C", flags: [once],
        examples: [
            .init("lease keep-alive 32695410dcc0ca06", "keep the lease while this command runs"),
            .init("lease keep-alive 32695410dcc0ca06 --once", "in a script that runs regularly"),
        ]
    ) { line throws(UsageError) in try LeaseKeepAliveCommand(line) }

    let lease: LeaseID
    let isOnce: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        lease = try LeaseID(line)
        isOnce = try line.has(Self.once)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        try await context.withClient { client in
            var (hasRenewed, hasWarned) = (false, false)
            while true {
                let response: LeaseKeepAliveResponse
                do throws(HoldfastError) {
                    response = try await client.ask(.leaseKeepAlive, LeaseKeepAliveRequest(id: lease.number))
                } catch {
                    // An outage does not count against the lease.
                    guard hasRenewed, error.isPassing else { throw error }
                    if !hasWarned { context.note("holdfast: trying again to renew the lease: \(error.message)") }
                    hasWarned = true
                    try await HoldfastClock().sleep(for: .milliseconds(100))
                    continue
                }
                (hasRenewed, hasWarned) = (true, false)
                guard response.ttl > 0 else { throw CommandError("lease \(lease.padded) expired or revoked.") }
                try context.show(
                    response, Lines("lease \(lease.padded) keepalived with TTL(\(response.ttl))"),
                    adding: [("id", .number(response.id)), ("ttl", .number(response.ttl))],
                    table: TextTable(["lease", "ttl"], [[lease.padded, "\(response.ttl)s"]]))
                if isOnce { return .done }
                try await HoldfastClock().sleep(for: .seconds(response.ttl) / 3)
            }
        }
    }
}

/// `lease timetolive`: prints the remaining time of a lease.
package struct LeaseTimeToLiveCommand: ResponseCommand {
    private static let keys = Flag("keys", "also print the keys attached to the lease")

    static let entry = CommandEntry(
        "timetolive", ["LEASE"], "print the TTL of a lease and the remaining time", flags: [keys],
        examples: [.init("lease timetolive 32695410dcc0ca06 --keys", "with the keys that are deleted when it expires")]
    ) { line throws(UsageError) in try LeaseTimeToLiveCommand(line) }

    let lease: LeaseID
    let wantsKeys: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        lease = try LeaseID(line)
        wantsKeys = try line.has(Self.keys)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let request = LeaseTimeToLiveRequest(id: lease.number, keys: wantsKeys)
        let response: LeaseTimeToLiveResponse = try await context.withClient {
            try await $0.ask(.leaseTimeToLive, request)
        }
        let isGone = response.ttl < 0
        guard !isGone || context.dialect == .etcdctl else {
            throw CommandError("lease \(lease) does not exist: it expired, was revoked or was never granted")
        }
        let notation = context.notation
        try context.show(
            response, lines(response, isGone: isGone, context),
            table: TextTable(
                ["lease", "granted", "remaining", "keys"],
                [
                    [
                        lease.padded, "\(response.grantedTTL)s", "\(response.ttl)s",
                        response.keys.map { notation.text(key: $0) }.joined(separator: " "),
                    ]
                ]))
        return .done
    }

    private func lines(_ response: LeaseTimeToLiveResponse, isGone: Bool, _ context: CommandContext) -> Lines {
        guard !isGone else { return Lines("lease \(lease.padded) already expired") }
        var line = Array(
            "lease \(lease.padded) granted with TTL(\(response.grantedTTL)s), remaining(\(response.ttl)s)".utf8)
        let keys = response.keys.map((context.dialect == .etcdctl ? .text : context.notation).writeKey)
        if wantsKeys {
            line += Array(", attached keys([".utf8) + keys.joined(separator: Array(" ".utf8)) + Array("])".utf8)
        }
        var lines = Lines()
        lines.add(line)
        // `holdfast` prints one key per line, because existing scripts expect that.
        if context.dialect == .holdfast { for key in keys { lines.add(key) } }
        return lines
    }
}
