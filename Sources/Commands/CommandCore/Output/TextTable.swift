/// A table with borders around its cells.
///
///     +-----+-------+
///     | KEY | VALUE |
///     +-----+-------+
///     | a   | 1     |
///     +-----+-------+
package struct TextTable: Sendable {
    package enum Alignment { case left, right }

    var titles: [String]
    var rows: [[String]]
    /// The alignment of the cells. With `.right` the titles are centered, as in etcdctl's tables.
    var alignment: Alignment

    package init(_ titles: [String], _ rows: [[String]], _ alignment: Alignment = .left) {
        self.alignment = alignment
        self.titles = titles.map { $0.uppercased() }
        // Escapes line breaks, which would break the table's layout.
        self.rows = rows.map { $0.map(VisibleText.cell) }
    }

    package var lines: Lines {
        let widths = titles.indices.map { column in
            ([titles] + rows).map { $0[column].count }.max() ?? 0
        }
        let rule = "+" + widths.map { String(repeating: "-", count: $0 + 2) + "+" }.joined()
        var lines = Lines(rule, line(titles, widths, isTitle: true), rule)
        for row in rows { lines.add(line(row, widths, isTitle: false)) }
        if !rows.isEmpty { lines.add(rule) }
        return lines
    }

    private func line(_ cells: [String], _ widths: [Int], isTitle: Bool) -> String {
        "|"
            + zip(cells, widths).map { cell, width in
                let text =
                    switch alignment {
                    case .left: cell.padded(to: width)
                    case .right where isTitle: cell.padded(toRight: (width + cell.count) / 2).padded(to: width)
                    case .right: cell.padded(toRight: width)
                    }
                return " \(text) |"
            }.joined()
    }
}

extension String {
    package func padded(to width: Int) -> String { self + String(repeating: " ", count: max(0, width - count)) }

    package func padded(toRight width: Int) -> String { String(repeating: " ", count: max(0, width - count)) + self }
}
