internal import Determinism

/// Selects the dirty sectors of a file that survive a crash.
///
/// Independent choices for each sector would rarely produce the most important case, a tear in the middle of a long write. So the shape of
/// the tear is drawn first.
enum Tear {
    /// Keeps each sector with this probability, in eighths.
    case scattered(eighths: Int)
    /// Keeps this number of sectors from the start and loses the rest.
    case front(Int)
    /// Loses the sectors before this one and keeps the rest.
    case back(from: Int)
    case onlyLost(Int)
    case onlyKept(Int)

    init(of count: Int, _ random: inout SplitMix64) {
        self =
            switch random.draw(below: 6) {
            case 0, 1: .scattered(eighths: 1 + random.draw(below: 7))
            case 2: .front(random.draw(below: count + 1))
            case 3: .back(from: random.draw(below: count + 1))
            case 4: .onlyLost(random.draw(below: max(1, count)))
            default: .onlyKept(random.draw(below: max(1, count)))
            }
    }

    func keeps(_ position: Int, _ random: inout SplitMix64) -> Bool {
        switch self {
        case .scattered(let eighths): random.draw(below: 8) < eighths
        case .front(let count): position < count
        case .back(let first): position >= first
        case .onlyLost(let lost): position != lost
        case .onlyKept(let kept): position == kept
        }
    }
}
