internal import LinuxSystem

/// Formats the table of members in plain columns, one line per member. `▶` marks the leader, `✗` a member that is down, paused or unresponsive.
/// `behind` is the number of log entries that the most advanced member has applied and this one has not. `full` is the store's size relative to
/// its quota.
public enum StatusTable {
    private static let titles = [
        " ", "name", "client", "state", "role", "term", "revision", "behind", "disk MiB", "full", "pid", "cpu s",
        "rss MiB",
    ]
    /// The index of the first numeric column. Numeric columns are right-aligned.
    private static let firstNumber = 5

    /// The lines, starting with the header, truncated to `columnsMax` characters if that is given.
    public static func lines(_ rows: [MemberRow], columnsMax: Int? = nil) -> [String] {
        let furthest = rows.compactMap(\.appliedIndex).max() ?? 0
        let cells = [titles] + rows.map { Self.cells($0, furthest: furthest) }
        let widths = titles.indices.map { column in cells.map { $0[column].count }.max() ?? 0 }
        return cells.map { row in
            let padded = row.indices.map { column in
                let space = String(repeating: " ", count: widths[column] - row[column].count)
                return column < firstNumber ? row[column] + space : space + row[column]
            }
            let line = padded.joined(separator: "  ")
            return String(columnsMax.map { line.prefix(max(0, $0)) } ?? line[...])
        }
    }

    /// - Parameter furthest: the applied index of the most advanced member.
    private static func cells(_ row: MemberRow, furthest: UInt64) -> [String] {
        func text<Number: BinaryInteger>(_ number: Number?) -> String { number.map { "\($0)" } ?? "-" }
        let mark = row.role == "leader" ? "▶" : row.condition == .up || row.condition == .starting ? " " : "✗"
        return [
            mark, row.name, row.client, row.state, row.role ?? "-", text(row.term),
            text(row.revision), text(row.appliedIndex.map { furthest - $0 }),
            row.diskBytes.map(mebibytes) ?? "-", percent(row.storeBytes, of: row.storeBytesMax),
            text(row.pid), row.processorNanoseconds.map(seconds) ?? "-", row.residentBytes.map(mebibytes) ?? "-",
        ]
    }

    private static func percent(_ bytes: Int64?, of most: Int64?) -> String {
        guard let bytes, let most else { return "-" }
        return "\(Int(Double(bytes) / Double(most) * 100)) %"
    }

    /// Seconds with two decimal places, rounded down.
    static func seconds(_ nanoseconds: UInt64) -> String {
        let hundredths = nanoseconds / 10_000_000
        let fraction = hundredths % 100
        return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction)"
    }

    /// Mebibytes with one decimal place, rounded down.
    static func mebibytes(_ bytes: Int) -> String {
        let tenths = bytes / 104_857  // 2²⁰ / 10
        return "\(tenths / 10).\(abs(tenths % 10))"
    }
}
