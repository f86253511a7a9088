/// Formats partition numbers as ranges: `0-15 17 19-25`.
enum PartitionRanges {
    /// - Parameter numbers: in ascending order.
    static func text(_ numbers: [Int]) -> String {
        var ranges: [ClosedRange<Int>] = []
        for number in numbers {
            if let last = ranges.last, last.upperBound == number - 1 {
                ranges[ranges.count - 1] = last.lowerBound...number
            } else {
                ranges.append(number...number)
            }
        }
        return ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
            .joined(separator: " ")
    }

    /// Groups partitions by their text, in the order in which the texts first occur.
    static func lines(_ partitions: [(Int, String)]) -> [(title: String, numbers: String)] {
        var titles: [String] = []
        var numbers: [String: [Int]] = [:]
        for (number, title) in partitions {
            if numbers[title] == nil { titles.append(title) }
            numbers[title, default: []].append(number)
        }
        return titles.map { ($0, text(numbers[$0] ?? [])) }
    }
}
