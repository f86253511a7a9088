internal import Arguments
internal import CommandCore
internal import Holdfast

/// A chart of a partition group: the partitions of each worker, the moves in progress, and how even the distribution is.
///
///     orders: 12 partitions, 3 workers, even once 1 has moved
///
///     ann  ████████▒▒  5  0-3 5
///     bob  ████████    4  6-9
///     cid  ██████░░    3  4 10-11
///
///     5  ann → cid
///
/// `█` stays, `▒` moves away, `░` arrives.
struct PartitionTableText: Sendable {
    private struct Row {
        var name: String
        var remark = ""
        /// Nil for a worker that gets no partitions.
        var weight: Int?
        var numbers: [Int] = []
        var leaving = 0
        var coming = 0

        /// The number of partitions after all moves.
        var later: Int { numbers.count - leaving + coming }
    }

    /// The width of the longest bar, in characters.
    private static let barWidth = 32
    private static let columns = 100
    /// The maximum number of lines for the partitions of one worker. `-w table` prints all of them.
    private static let linesMax = 4

    private let title: String
    private let rows: [Row]
    private let moves: [(title: String, numbers: String)]

    /// - Parameters:
    ///   - places: the assignment of each partition.
    ///   - unused: numbers that merges have left without keys.
    init(
        _ group: String, members: [PartitionMember], places: [PartitionAssignment], cordoned: [String] = [],
        draining: [String] = [], isPaused: Bool = false, isByLoad: Bool = false, unused: Set<Int> = []
    ) {
        var rows = members.map { member in
            let remark = draining.contains(member.name) ? "draining" : cordoned.contains(member.name) ? "cordoned" : ""
            return Row(
                name: member.name, remark: member.isAway ? "restarting" : remark,
                weight: remark.isEmpty ? member.weight : nil)
        }
        var nobody = Row(name: "nobody", remark: "without an owner")
        let seats = Dictionary(rows.indices.map { (rows[$0].name, $0) }) { first, _ in first }
        for (number, place) in places.enumerated() where !unused.contains(number) {
            guard let owner = place.owner.flatMap({ seats[$0] }) else {
                nobody.numbers.append(number)
                continue
            }
            rows[owner].numbers.append(number)
            guard let next = place.nextOwner.flatMap({ seats[$0] }) else { continue }
            rows[owner].leaving += 1
            rows[next].coming += 1
        }
        rows.sort { $0.name < $1.name }
        let moving = rows.reduce(0) { $0 + $1.leaving }
        let evenness = isByLoad ? "balanced by load" : Self.evenness(rows, places.count, moving: moving)
        let counts = [
            "\(places.count - unused.count) partitions", CountText.text(members.count, "worker"),
        ]
        title =
            "\(group): "
            + (counts + [evenness, isPaused ? "paused" : ""]).filter { !$0.isEmpty }.joined(separator: ", ")
        self.rows = rows + (nobody.numbers.isEmpty ? [] : [nobody])
        moves = PartitionRanges.lines(
            places.enumerated().compactMap { number, place in
                guard let owner = place.owner else { return nil }
                let change = place.isBeingSplit ? "split" : place.isBeingMerged ? "merged" : nil
                guard let text = change.map({ "\($0) at \(owner)" }) ?? place.nextOwner.map({ "\(owner) → \($0)" })
                else { return nil }
                return (number, text + (place.isBeingRevoked ? "" : ", later"))
            })
    }

    /// Whether each worker that accepts partitions will have less than one partition more or fewer than its share by weight, after all moves.
    private static func evenness(_ rows: [Row], _ count: Int, moving: Int) -> String {
        let receivers = rows.compactMap { row in row.weight.map { (row: row, weight: $0) } }
        let weight = receivers.reduce(0) { $0 + $1.weight }
        let taken = receivers.reduce(0) { $0 + $1.row.later }
        let worst = receivers.map { receiver in
            (
                name: receiver.row.name,
                excess: Double(receiver.row.later) - Double(taken * receiver.weight) / Double(weight)
            )
        }.max { abs($0.excess) < abs($1.excess) }
        guard count > 0, let worst else { return "no worker takes partitions" }
        guard taken > 0 else { return "no partition has an owner" }
        guard abs(worst.excess) >= 1 else {
            return moving > 0 ? "even once \(moving) ha\(moving == 1 ? "s" : "ve") moved" : "even"
        }
        let difference = Int(abs(worst.excess).rounded())
        return "uneven: \(worst.name) has \(difference) too \(worst.excess > 0 ? "many" : "few")"
    }

    var lines: Lines {
        var lines = Lines(title, "")
        let nameWidth = rows.map(\.name.count).max() ?? 0
        let most = max(rows.map { $0.numbers.count + $0.coming }.max() ?? 0, 1)
        let countWidth = "\(most)".count
        for row in rows {
            let bar = Self.bar(row, most).padded(to: min(most, Self.barWidth))
            let count = "\(row.numbers.count)".padded(toRight: countWidth)
            let head = "\(row.name.padded(to: nameWidth))  \(bar)  \(count)  "
            let text = PartitionRanges.text(row.numbers) + (row.remark.isEmpty ? "" : " (\(row.remark))")
            for line in Self.wrapped(text, after: head) { lines.add(line) }
        }
        if !moves.isEmpty { lines.add("") }
        for move in moves {
            for line in Self.wrapped(move.numbers, after: "\(move.title):  ") { lines.add(line) }
        }
        return lines
    }

    /// One character for each partition, or for several if there are many.
    private static func bar(_ row: Row, _ most: Int) -> String {
        let unit = max(Double(most) / Double(barWidth), 1)
        let ends = [row.numbers.count - row.leaving, row.numbers.count, row.numbers.count + row.coming]
            .map { Int((Double($0) / unit).rounded()) }
        // Shows at least one character if any partition stays.
        let whole = max(ends[0], row.numbers.count > row.leaving ? 1 : 0)
        return String(repeating: "█", count: whole) + String(repeating: "▒", count: max(ends[1] - whole, 0))
            + String(repeating: "░", count: max(ends[2] - max(ends[1], whole), 0))
    }

    private static func wrapped(_ text: String, after head: String) -> [String] {
        var lines = [head]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + word.count > columns {
                guard lines.count < linesMax else {
                    lines[lines.count - 1] += "…"
                    break
                }
                lines.append(String(repeating: " ", count: head.count))
            }
            lines[lines.count - 1] += word + " "
        }
        return lines.map { line in String(line.reversed().drop { $0 == " " }.reversed()) }
    }
}
