internal import Arguments

/// The flags of `simulate`, and the table of each command.
enum SimulateFlags {
    static let seed = number("seed")
    static let seeds = Flag("seeds", .text("A..<B"))
    static let profile = Flag<Profile>("profile", .choice())
    static let focus = Flag(
        "focus", FlagValueType(placeholder: "NAMES", allowed: "names such as queue,outage") { Focus(parsing: $0) })
    static let jobs = Flag<Int>("jobs", .number(in: 1...256))
    static let minutes = Flag<Int>("minutes", .time(.minutes, in: 1...10_000))
    static let twice = Flag<CampaignOptions.Twice>("twice", .choice())
    static let isTraced = Flag("trace")
    static let hasCanary = Flag("canary")
    /// Only letters and digits, because the ID is printed in commands that users copy.
    static let mutation = Flag(
        "mutation",
        FlagValueType(placeholder: "ID", allowed: "an ID such as Z21") { id in
            !id.isEmpty && id.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) } ? id : nil
        })
    static let isUnmasked = Flag("unmasked")
    static let svg = Flag("svg", .text("FILE"))

    static let only = Flag(
        "only",
        FlagValueType(
            placeholder: "LIST", allowed: "fault numbers, such as 3,7/2 (/2 halves the time of fault 7), or none"
        ) {
            Cut.faults($0)
        })
    static let clients = Flag<Int>("clients", .number(in: 1...1_000))
    static let watchers = Flag<Int>("watchers", .number(in: 0...1_000))
    static let holders = Flag<Int>("holders", .number(in: 0...1_000))
    static let milliseconds = Flag<UInt64>("milliseconds", .time(.milliseconds, in: 0...1_000_000_000))

    static let row = Flag("row", .text("ID"))
    static let most = Flag<UInt64>("most", .number(in: MutationOptions.seedsMostAllowed))
    static let isFast = Flag("fast")

    /// Up to the limit of the state numbers.
    static let states = Flag<Int>("states", .number(in: 1...Int(UInt32.max)))
    static let isAll = Flag("all")
    static let seeksConsequences = Flag("consequences")

    static let parent = Flag<Int32>("parent", .number(in: 1...Int32.max))
    static let (first, end, stride) = (number("from"), number("below"), number("stride"))
    static let stops = Flag("stop")
    static let records = Flag("record")

    /// The flags that select a part of a run.
    static let ofCut: [any FlagDescription] = [only, clients, watchers, holders, milliseconds]
    static let ofRuns: [any FlagDescription] =
        [seed, seeds, profile, focus, jobs, minutes, twice, mutation, isTraced, hasCanary, isUnmasked] + ofCut
    static let ofShrink: [any FlagDescription] = [seed, profile, focus, mutation, svg, isUnmasked] + ofCut
    static let ofMutations: [any FlagDescription] = [row, most, profile, jobs, isFast]
    static let ofModelCheck: [any FlagDescription] = [states, mutation, isAll, seeksConsequences, isUnmasked]
    static let ofWorker: [any FlagDescription] =
        [parent, first, end, stride, profile, focus, mutation, stops, records, hasCanary, isUnmasked] + ofCut

    /// Splits the arguments of a command. If a flag is repeated, the last value counts.
    static func split(
        _ arguments: some Sequence<String>, _ flags: [any FlagDescription], wordsMax: Int = 0
    ) throws(UsageError) -> GivenArguments {
        let syntax = FlagSyntax(
            repetition: .lastValueCounts, acceptsEmptyValues: true, unknownFlagHint: "; see simulate help")
        return try GivenArguments(arguments, flags: flags, wordsMax: wordsMax, syntax: syntax)
    }

    private static func number(_ name: String) -> Flag<UInt64> { Flag(name, .number(in: 0...UInt64.max)) }
}
