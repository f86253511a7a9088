internal import Arguments
internal import LocalCluster

/// The flags that several commands of `chaos` have, and the syntax of all its flags.
enum ChaosFlags {
    static let seed = Flag<UInt64>("seed", .number(in: 0...UInt64.max))
    static let data = Flag("data", .text("DIR"))

    /// Splits the arguments of a command, and passes them to `read`. If a flag is repeated, the last value counts.
    static func parse(
        _ arguments: [String], _ flags: [any FlagDescription], wordsMax: Int = 0,
        read: (GivenArguments) throws(UsageError) -> Void
    ) throws(CommandError) {
        do throws(UsageError) {
            let syntax = FlagSyntax(repetition: .lastValueCounts, unknownFlagHint: "; see chaos help")
            try read(try GivenArguments(arguments, flags: flags, wordsMax: wordsMax, syntax: syntax))
        } catch {
            throw .usage("\(error)")
        }
    }
}
