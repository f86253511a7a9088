internal import Arguments

/// The result of a run in one word.
public enum Verdict: String, Comparable, Sendable, CustomStringConvertible {
    case pass
    /// Nothing was found, but the run was too short or too quiet to find it.
    case inconclusive
    case fail

    /// The start of each problem that is only a lack of evidence.
    public static let gap = "too little evidence: "

    public var description: String { rawValue.uppercased() }

    public static func < (one: Self, other: Self) -> Bool { (one == .pass || other == .fail) && one != other }

    /// The start of the last line of several runs, such as `FAIL: 9 runs, 1 failed`.
    public static func summary(of all: [Verdict]) -> String {
        let inconclusive = all.count { $0 == .inconclusive }
        return "\(all.max() ?? .inconclusive): \(CountText.text(all.count, "run")), \(all.count { $0 == .fail }) failed"
            + (inconclusive == 0 ? "" : ", \(inconclusive) inconclusive")
    }

    var title: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }

    /// The CSS class in a report.
    var style: String {
        switch self {
        case .pass: "good"
        case .inconclusive: "unsure"
        case .fail: "bad"
        }
    }
}
