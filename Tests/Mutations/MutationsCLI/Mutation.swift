import Foundation

/// A known bug: its edits, and the simulations that must detect it.
struct Mutation: Equatable {
    /// `Z` and a number, with which the name of its file begins.
    let id: String
    let bug: String
    /// The invariant that must be violated; nil if any will do.
    let invariant: String?
    /// The flags of `simulate`; nil if a `part` of the system tests detects it.
    let runs: [String]?
    /// One of the seeds below this number must detect it.
    let seeds: Int
    let edits: [Edit]

    private static let fields: Set<Substring> = ["bug", "mask", "invariant", "runs", "seeds", "part"]

    init(_ text: String, fileName: String) throws(MutationError) {
        let lines = text.split(separator: "\n")
        let head = lines.prefix { !$0.hasPrefix("@") }
        var values: [Substring: String] = [:]
        for line in head {
            let parts = line.split(separator: ": ", maxSplits: 1)
            guard parts.count == 2, Self.fields.contains(parts[0]) else {
                throw MutationError("\(fileName): unknown field: \(line)")
            }
            values[parts[0]] = String(parts[1])
        }
        id = String(fileName.prefix { $0 != "-" })
        bug = values["bug"] ?? ""
        invariant = values["invariant"]
        runs = values["runs"]?.components(separatedBy: " ")
        seeds = values["seeds"].flatMap { Int($0) } ?? 0
        edits = try Edit.parse(lines.dropFirst(head.count), origin: fileName)
        guard !bug.isEmpty, !edits.isEmpty, (runs != nil) == (seeds > 0), (runs == nil) == (values["part"] != nil)
        else {
            throw MutationError(
                "\(fileName): a mutation needs `bug`, an edit, and either `part` or `runs` with `seeds`")
        }
    }
}
