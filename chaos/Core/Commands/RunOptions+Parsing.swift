public import LocalCluster

extension RunOptions {
    /// Parses the arguments after `run`: a workload and flags, `--flag VALUE` or `--flag=VALUE`. If a flag is repeated, the last value counts.
    public init(_ arguments: [String]) throws(CommandError) {
        self.init()
        var rest = arguments[...]
        var workload: Workload?
        while let argument = rest.popFirst() {
            guard argument.hasPrefix("-") else {
                guard workload == nil else {
                    throw .usage("unexpected argument \(argument): only one workload is allowed")
                }
                workload = try Self.choice("workload", argument)
                continue
            }
            let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            if ["--keep", Self.networksFlag].contains(parts[0]) {
                guard parts.count == 1 else { throw .usage("\(parts[0]) takes no value") }
                if parts[0] == Self.networksFlag { hasNetworks = true } else { keepsData = true }
                continue
            }
            guard Self.flags.contains(parts[0]) else {
                throw .usage("unknown flag \(parts[0]); see chaos help")
            }
            guard let value = parts.count == 2 ? parts[1] : rest.popFirst() else {
                throw .usage("\(parts[0]) requires a value")
            }
            try take(parts[0], value)
        }
        guard let workload else { throw .usage("missing workload; see chaos list") }
        self.workload = workload
        guard rate * seconds <= Self.operationsMax else {
            throw .usage(
                "--rate \(rate) with --time \(seconds): the limit is \(Self.operationsMax) requests in a run")
        }
        guard rate * seconds * padding.bytes <= Self.bytesMax else {
            throw .usage(
                "--rate \(rate) with --time \(seconds) and values of \(padding.bytes) bytes: the limit is"
                    + " \(Self.bytesMax >> 30) GiB in a run, because members keep all revisions in memory")
        }
        if nemeses.contains(.damage) { try checkDamage() }
        for nemesis in nemeses where members < nemesis.membersMin {
            throw .usage(
                "--members \(members): the nemesis \(nemesis.rawValue) requires at least \(nemesis.membersMin) members")
        }
        if nemeses.contains(.compact), !workload.toleratesCompaction {
            throw .usage(
                "--nemesis compact cannot be used with the workload \(workload.rawValue), which reads old revisions")
        }
        if etcd != nil, let nemesis = nemeses.first(where: \.isForOurMembers) {
            throw .usage("--nemesis \(nemesis.rawValue) cannot be used with --etcd")
        }
        if nemeses.contains(.setback), let nemesis = nemeses.first(where: { $0 == .disk || $0 == .power }) {
            throw .usage(
                "--nemesis setback cannot be combined with \(nemesis.rawValue), which discards writes to files that setback replaces"
            )
        }
        if etcd != nil, let injectedBug, injectedBug.isOfMembers {
            throw .usage("--break \(injectedBug.rawValue) cannot be used with --etcd")
        }
        if injectedBug == .flushing, !nemeses.contains(.power) {
            throw .usage("--break flushing requires --nemesis power")
        }
        if etcd != nil, !workload.isForEtcd {
            throw .usage("the workload \(workload.rawValue) cannot be used with --etcd")
        }
        if let injectedBug, !injectedBug.workloads.contains(workload) {
            let known = injectedBug.workloads.map(\.rawValue).joined(separator: " or ")
            throw .usage("--break \(injectedBug.rawValue) requires the workload \(known)")
        }
        if workload != .register, nemeses.contains(.damage) || valueBytes != nil && workload != .watch {
            throw .usage(
                "--nemesis damage requires the workload register, --value-bytes requires register or watch")
        }
    }

    /// Returns the case with this name.
    private static func choice<Choice: RawRepresentable & CaseIterable>(
        _ kind: String, _ name: String
    ) throws(CommandError) -> Choice where Choice.RawValue == String {
        guard let choice = Choice(rawValue: name) else {
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw .usage("unknown \(kind) \(name); use one of \(known)")
        }
        return choice
    }

    private func checkDamage() throws(CommandError) {
        guard nemeses == [.damage] else {
            throw .usage("--nemesis damage must be used alone: other faults would interrupt the repairs")
        }
        guard seconds >= Self.damageSecondsMin else {
            throw .usage(
                "--time \(seconds): the nemesis damage requires at least \(Self.damageSecondsMin) seconds, to fill log segments"
            )
        }
    }

    private static let flags = [
        "--nemesis", "--time", "--members", "--clients", "--rate", "--value-bytes", "--seed", "--data",
        "--break", "--report", "--etcd",
    ]

    private mutating func take(_ flag: String, _ value: String) throws(CommandError) {
        switch flag {
        case "--nemesis": nemeses = try Self.nemeses(value)
        case "--time": seconds = try Self.number(flag, value, Self.secondsAllowed)
        case "--members": members = try Self.number(flag, value, 1...ClusterLayout.membersMax)
        case "--clients": clients = try Self.number(flag, value, Self.clientsAllowed)
        case "--rate": rate = try Self.number(flag, value, Self.ratesAllowed)
        case "--value-bytes": valueBytes = try Self.number(flag, value, Self.valueBytesAllowed)
        case "--break": injectedBug = try Self.choice("bug for --break:", value)
        case "--seed":
            guard let seed = UInt64(value) else {
                throw .usage("--seed \(value): must be a number from 0 to \(UInt64.max)")
            }
            self.seed = seed
        case "--etcd":
            guard !value.isEmpty else { throw .usage("--etcd requires the path of an etcd program") }
            etcd = value
        case "--report":
            guard !value.isEmpty else { throw .usage("--report requires a file") }
            report = value
        default:
            guard !value.isEmpty else { throw .usage("--data requires a directory") }
            data = value
        }
    }

    private static func nemeses(_ value: String) throws(CommandError) -> [Nemesis] {
        guard value != noNemesis else { return [] }
        var nemeses: [Nemesis] = []
        for name in value.split(separator: ",", omittingEmptySubsequences: false) {
            guard let nemesis = Nemesis(rawValue: String(name)) else {
                let known = Nemesis.allCases.map(\.rawValue).joined(separator: ", ")
                throw .usage("--nemesis \(value): unknown nemesis \"\(name)\"; use one of \(known), or \(noNemesis)")
            }
            if !nemeses.contains(nemesis) { nemeses.append(nemesis) }
        }
        return nemeses
    }

    private static func number(
        _ flag: String, _ value: String, _ allowed: ClosedRange<Int>
    ) throws(CommandError) -> Int {
        guard let number = Int(value), allowed.contains(number) else {
            throw .usage("\(flag) \(value): must be a number from \(allowed.lowerBound) to \(allowed.upperBound)")
        }
        return number
    }
}
