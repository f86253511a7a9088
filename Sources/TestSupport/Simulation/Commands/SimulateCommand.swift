/// The parsed command line of `simulate`.
public enum SimulateCommand: Hashable, Sendable {
    case help
    case run(RunRequest)
    case campaign(CampaignOptions)
    case shrink(ShrinkOptions)
    /// Test the mutations.
    case mutations(MutationOptions)
    /// Visit every state of small clusters.
    case scope(ScopeRequest)
    /// Measure leases while leaders are killed.
    case leases(LeaseBenchmarkOptions)
    /// Run as a worker. Hidden: the program starts itself with this command. The worker ends with the process `parent`.
    case work(WorkerOrder, parent: Int32)

    /// The hidden command's name.
    static let workName = "work"

    /// The arguments that start a worker.
    public static func arguments(for order: WorkerOrder, parent: Int32) -> [String] {
        [workName, "--parent", "\(parent)"] + order.words
    }

    /// - Parameter arguments: without the program's own name.
    public init(_ arguments: [String]) throws(UsageError) {
        let rest = arguments.dropFirst()
        if arguments.contains("--help") || arguments.contains("-h") {
            self = .help
            return
        }
        switch arguments.first {
        case nil, "help": self = .help
        case "mutations", "zoo": self = .mutations(try Self.mutations(rest))
        case "shrink": self = .shrink(try Self.shrink(rest))
        case "model-check", "scope": self = .scope(try ScopeRequest(rest))
        case "leases": self = .leases(try LeaseBenchmarkOptions(rest))
        case Self.workName: self = try Self.work(rest)
        case let first? where first.hasPrefix("-"): self = try Self.runs(arguments)
        case let unknown?:
            let commands = "--seed N, --seeds A..<B, mutations, shrink, model-check, leases or help"
            throw UsageError("unknown command \(unknown); use \(commands)")
        }
    }

    // MARK: Runs

    private static func runs(_ arguments: [String]) throws(UsageError) -> SimulateCommand {
        let flags = try Flags(
            arguments,
            valued: Set(["--seed", "--seeds", "--profile", "--jobs", "--minutes", "--twice", "--mutation"] + cutFlags),
            switches: ["--trace", "--canary", "--unmasked"])
        switch (try flags.number("--seed"), flags["--seeds"]) {
        case (let seed?, nil): return .run(try run(seed, flags))
        case (nil, let seeds?): return .campaign(try campaign(seeds, flags))
        case (_?, _?): throw UsageError("--seed and --seeds cannot be combined")
        case (nil, nil): throw UsageError("missing --seed N or --seeds A..<B; see simulate help")
        }
    }

    private static func run(_ seed: UInt64, _ flags: Flags) throws(UsageError) -> RunRequest {
        for flag in ["--jobs", "--minutes", "--twice"] where flags[flag] != nil {
            throw UsageError("\(flag) requires --seeds")
        }
        var request = RunRequest(seed: seed)
        request.profile = try flags.choice("--profile", Profile.self) ?? .full
        request.isTraced = flags.has("--trace")
        request.cut = try cut(flags)
        request.mutation = try mutation(flags)
        return request
    }

    private static func campaign(_ seeds: String, _ flags: Flags) throws(UsageError) -> CampaignOptions {
        guard !flags.has("--trace") else { throw UsageError("--trace requires --seed") }
        for flag in cutFlags where flags[flag] != nil { throw UsageError("\(flag) requires --seed") }
        var options = CampaignOptions(seeds: try range(seeds))
        options.profile = try flags.choice("--profile", Profile.self) ?? .full
        options.jobs = try flags.count("--jobs", jobsAllowed)
        options.minutes = try flags.count("--minutes", 1...10_000)
        options.twice = try flags.choice("--twice", CampaignOptions.Twice.self) ?? .hundredth
        options.hasCanary = flags.has("--canary")
        options.mutation = try mutation(flags)
        return options
    }

    static let jobsAllowed = 1...256

    static func mutation(_ flags: Flags) throws(UsageError) -> ChosenMutation? {
        guard let id = flags["--mutation"] else {
            guard !flags.has("--unmasked") else { throw UsageError("--unmasked requires --mutation") }
            return nil
        }
        // The ID is printed in commands that users copy.
        guard !id.isEmpty, id.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber) }) else {
            throw UsageError("--mutation \(id): must be an ID such as Z21")
        }
        return ChosenMutation(id, isUnmasked: flags.has("--unmasked"))
    }

    private static func range(_ text: String) throws(UsageError) -> Range<UInt64> {
        let parts = text.split(separator: "..<", omittingEmptySubsequences: false)
        guard parts.count == 2, let first = UInt64(parts[0]), let end = UInt64(parts[1]), first < end else {
            throw UsageError("--seeds \(text): must be a range that is not empty, such as 0..<1000")
        }
        guard end - first <= CampaignOptions.seedsMax else {
            throw UsageError("--seeds \(text): the limit is \(CampaignOptions.seedsMax) seeds")
        }
        return first..<end
    }

    /// The command that builds and runs the program, with mutations if one is needed.
    static func program(with mutation: ChosenMutation?) -> String {
        mutation == nil ? "swift run -c release simulate" : "swift run -c release --traits Mutations simulate"
    }

    // MARK: Parts of runs

    private static let cutFlags = ["--only", "--clients", "--watchers", "--holders", "--milliseconds"]

    private static func cut(_ flags: Flags) throws(UsageError) -> Cut {
        var cut = Cut()
        if let text = flags["--only"] {
            guard let faults = Cut.faults(text) else {
                throw UsageError(
                    "--only \(text): must be fault numbers, such as 3,7/2 (/2 halves the time of fault 7), or none")
            }
            cut.faults = faults
        }
        cut.clients = try flags.count("--clients", 1...1_000)
        cut.watchers = try flags.count("--watchers", 0...1_000)
        cut.holders = try flags.count("--holders", 0...1_000)
        cut.milliseconds = try flags.number("--milliseconds", 0...1_000_000_000)
        return cut
    }

    private static func shrink(_ arguments: some Collection<String>) throws(UsageError) -> ShrinkOptions {
        let flags = try Flags(
            arguments, valued: Set(["--seed", "--profile", "--mutation", "--svg"] + cutFlags), switches: ["--unmasked"])
        guard let seed = try flags.number("--seed") else { throw UsageError("simulate shrink requires --seed N") }
        return ShrinkOptions(run: try run(seed, flags), svg: flags["--svg"])
    }

    // MARK: Mutations

    private static func mutations(_ arguments: some Collection<String>) throws(UsageError) -> MutationOptions {
        let flags = try Flags(arguments, valued: ["--row", "--most", "--profile", "--jobs"], switches: ["--fast"])
        var options = MutationOptions()
        options.id = flags["--row"]
        options.isFast = flags.has("--fast")
        if options.isFast, flags["--most"] != nil || flags["--profile"] != nil {
            throw UsageError("--fast selects the seeds and the profile; remove --most and --profile")
        }
        options.most = try flags.number("--most", MutationOptions.seedsMostAllowed) ?? options.most
        options.profile = try flags.choice("--profile", Profile.self) ?? .full
        options.jobs = try flags.count("--jobs", jobsAllowed)
        return options
    }

    // MARK: Workers

    private static func work(_ arguments: some Collection<String>) throws(UsageError) -> SimulateCommand {
        let flags = try Flags(
            arguments,
            valued: Set(["--parent", "--from", "--below", "--stride", "--profile", "--mutation"] + cutFlags),
            switches: ["--stop", "--record", "--canary", "--unmasked"])
        guard let parent = try flags.number("--parent", 1...UInt64(Int32.max)), let first = try flags.number("--from"),
            let end = try flags.number("--below"), let stride = try flags.number("--stride"),
            let profile = try flags.choice("--profile", Profile.self)
        else { throw UsageError("\(workName) is an internal command") }
        var order = WorkerOrder(SeedSlice(from: first, below: end, stride: stride), profile: profile)
        order.mutation = try mutation(flags)
        order.stopsAtViolation = flags.has("--stop")
        order.records = flags.has("--record")
        order.cut = try cut(flags)
        order.hasCanary = flags.has("--canary")
        return .work(order, parent: Int32(parent))
    }
}

/// What `simulate model-check` lists or searches.
public struct ScopeRequest: Hashable, Sendable {
    public enum Subject: Hashable, Sendable {
        case list
        case one(String)
        case all
    }

    /// Limit of the state numbers.
    static let statesAllowed = 1...Int(UInt32.max)

    public var subject = Subject.list
    /// The maximum number of states; nil for the limit of each scope.
    public var states: Int?
    /// Whether steps are not compared with the reference implementation, so that a wrong step is found by its consequences.
    public var seeksConsequences = false
    public var mutation: ChosenMutation?

    public init() {}

    /// - Parameter arguments: those after `model-check`.
    init(_ arguments: some Collection<String>) throws(UsageError) {
        var rest = Array(arguments)[...]
        if let name = rest.first, !name.hasPrefix("-") {
            subject = .one(name)
            rest.removeFirst()
        }
        let flags = try Flags(
            rest, valued: ["--states", "--mutation"], switches: ["--all", "--consequences", "--unmasked"])
        if flags.has("--all") {
            guard subject == .list else { throw UsageError("simulate model-check takes a name or --all, not both") }
            subject = .all
        }
        guard subject != .list || rest.isEmpty else {
            throw UsageError("simulate model-check requires a name or --all; without arguments it lists the names")
        }
        states = try flags.count("--states", Self.statesAllowed)
        seeksConsequences = flags.has("--consequences")
        mutation = try SimulateCommand.mutation(flags)
    }

    /// The command that repeats this search for one scope.
    public func command(_ name: String) -> String {
        var words = [SimulateCommand.program(with: mutation)]
        words += ["model-check", name]
        if let states { words += ["--states", "\(states)"] }
        if seeksConsequences { words.append("--consequences") }
        if let mutation { words += mutation.words }
        return words.joined(separator: " ")
    }
}
