internal import CommandCore
internal import Holdfast

/// A chart of the load of a partition group: a bar for each worker, followed by one column for each of its partitions, hottest first.
///
///     load: 300 in all; the hottest worker has 140 % of its share
///
///     ann  ████████████▒▒▒▒  140 %  140  █▅▂▁▁
///     bob  ███████████        95 %   95  ▃▃▂▁
///     cid  ███████░░░░        65 %   65  ▂▂▂
///
///     hottest partitions: 3 (80), 0 (35), 7 (30)
struct PartitionLoadText: Sendable {
    private struct Row {
        var member: PartitionMember
        var loads: [Double] = []
        var leaving = 0.0
        var coming = 0.0
        var unknown = 0

        var load: Double { loads.reduce(0, +) }
    }

    private static let barWidth = 32
    private static let columnsMax = 32
    private static let hottestMax = 5
    private static let heights = Array("▁▂▃▄▅▆▇█")

    private var rows: [Row]
    private let loads: [Int: Double]
    private let hotKeys: [PartitionLoads.HotKey]
    /// The share of a worker with a weight of 1.
    private let unit: Double

    /// - Parameter closed: workers that are cordoned or drained.
    init(
        members: [PartitionMember], places: [PartitionAssignment], loads: [Int: Double],
        hotKeys: [PartitionLoads.HotKey] = [], closed: [String] = []
    ) {
        rows = members.sorted { $0.name < $1.name }.map { Row(member: $0) }
        (self.loads, self.hotKeys) = (loads, hotKeys)
        let seats = Dictionary(zip(rows.map(\.member.name), 0...)) { first, _ in first }
        for (number, place) in places.enumerated() {
            guard let owner = place.owner.flatMap({ seats[$0] }) else { continue }
            guard let load = loads[number] else {
                rows[owner].unknown += 1
                continue
            }
            rows[owner].loads.append(load)
            guard !place.isBeingSplit, let next = place.nextOwner.flatMap({ seats[$0] }) else { continue }
            rows[owner].leaving += load
            rows[next].coming += load
        }
        let open = rows.filter { !closed.contains($0.member.name) && !($0.loads.isEmpty && $0.unknown > 0) }
        unit = open.reduce(0) { $0 + $1.load } / Double(max(open.reduce(0) { $0 + $1.member.weight }, 1))
    }

    var lines: Lines {
        let total = rows.reduce(0) { $0 + $1.load }
        var lines = Lines(
            "load: \(Self.text(total)) in all; the hottest worker has \(rows.map(percent).max() ?? 0) % of its share",
            "")
        let nameWidth = rows.map(\.member.name.count).max() ?? 0
        let loadWidth = rows.map { Self.text($0.load).count }.max() ?? 0
        let (most, highest) = (rows.map { $0.load + $0.coming }.max() ?? 0, loads.values.max() ?? 0)
        for row in rows {
            let cells = [
                row.member.name.padded(to: nameWidth), Self.bar(row, most).padded(to: Self.barWidth),
                "\(percent(row)) %".padded(toRight: 5), Self.text(row.load).padded(toRight: loadWidth),
                Self.columns(row.loads, highest), row.unknown == 0 ? "" : "(\(row.unknown) without a report)",
            ]
            lines.add(cells.filter { !$0.isEmpty }.joined(separator: "  "))
        }
        let hottest = loads.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(Self.hottestMax)
        lines.add("")
        lines.add("hottest partitions: " + hottest.map { "\($0.key) (\(Self.text($0.value)))" }.joined(separator: ", "))
        for hot in hotKeys {
            let key = String(decoding: VisibleText.key(hot.key.bytes), as: UTF8.self)
            lines.add(
                "hot key in partition \(hot.partition): \(key) (\(Self.text(hot.load))) has more than a worker's share")
        }
        return lines
    }

    /// A load with three significant digits or more.
    static func text(_ load: Double) -> String {
        DurationText.fixed(load, places: load >= 100 || load == load.rounded() ? 0 : load >= 10 ? 1 : load >= 1 ? 2 : 3)
    }

    private func percent(_ row: Row) -> Int {
        unit > 0 ? Int(min(100 * row.load / (unit * Double(row.member.weight)), 1e9).rounded()) : 0
    }

    private static func bar(_ row: Row, _ most: Double) -> String {
        guard most > 0 else { return "" }
        let ends = [row.load - row.leaving, row.load, row.load + row.coming]
            .map { max(Int(($0 / most * Double(barWidth)).rounded()), 0) }
        return String(repeating: "█", count: ends[0]) + String(repeating: "▒", count: max(ends[1] - ends[0], 0))
            + String(repeating: "░", count: max(ends[2] - ends[1], 0))
    }

    private static func columns(_ loads: [Double], _ highest: Double) -> String {
        let shown = loads.sorted(by: >).prefix(columnsMax)
        return String(shown.map { heights[highest > 0 ? Int(($0 / highest * 7).rounded()) : 0] })
            + (loads.count > columnsMax ? "…" : "")
    }
}
