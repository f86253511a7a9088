import Holdfast
import TestKit
import Testing

@testable import ClientCommands
@testable import KeyCommands

private func entry(_ key: String, _ value: String = "") -> RangeEntry {
    RangeEntry(key: Array(key.utf8), value: Array(value.utf8))
}

/// What the simulator's scenario `undo-steps` does not reach.
@Suite struct UndoTests {
    private func compare(_ expected: [RangeEntry], _ actual: [RangeEntry], pageKeys: (Int, Int)) throws -> [String] {
        var (comparison, rest, found) = (RangeComparison(), [expected[...], actual[...]], [RangeDifference]())
        while let side = comparison.needs {
            let (place, count) = side == .expected ? (0, pageKeys.0) : (1, pageKeys.1)
            let page = rest[place].isEmpty ? nil : Array(rest[place].prefix(count))
            rest[place] = rest[place].dropFirst(count)
            expectTrue(try comparison.receive([], of: side).isEmpty)
            found += try comparison.receive(page, of: side)
        }
        expectEqual(comparison.counts.differences, found.count)
        return found.map { "\($0.name) \(Key($0.key))" }
    }

    @Test func `the differences do not depend on the sizes of pages`() throws {
        let expected = [entry("a"), entry("b", "1"), entry("c"), entry("e"), entry("f")]
        let actual = [entry("b", "2"), entry("c"), entry("cc"), entry("d"), entry("f"), entry("g")]
        for pageKeys in (1...6).flatMap({ first in (1...6).map { (first, $0) } }) {
            let found = try compare(expected, actual, pageKeys: pageKeys)
            expectEqual(found, ["missing a", "changed b", "extra cc", "extra d", "missing e", "extra g"])
        }
    }

    @Test func `a side that is out of order is rejected, also between pages`() {
        for (keys, count) in [(["b", "a"], 1), (["b", "a"], 2), (["a", "a"], 1)] {
            #expect(throws: RangeComparison.OrderError.self) {
                try compare([], keys.map { entry($0) }, pageKeys: (1, count))
            }
        }
    }

    @Test func `a prefix has Holdfast's own keys only if it names them`() throws {
        let keys = ["\0", "h", "holdfast", "holdfast/", "holdfast/feeds/a", "holdfast0", "i"]
        let cases = ["": [0, 1, 2, 5, 6], "h": [1, 2, 5], "holdfast": [2, 5], "holdfast/": [3, 4], "i": [6]]
        for (prefix, places) in cases {
            let scope = try #require(PrefixScope(Array(prefix.utf8)))
            expectEqual(keys.indices.filter { scope.contains(Array(keys[$0].utf8)) }, places)
            expectEqual(
                keys.indices.filter { place in scope.ranges.contains { $0.contains(Key(keys[place])) } }, places)
        }
        expectNil(PrefixScope(Array("\0holdfast/topic".utf8)))
    }

    private func parse(_ bytes: [UInt8]) throws -> [RangeEntry] {
        var parser = ExportParser()
        let entries = try parser.add(bytes)
        try parser.finish()
        return entries
    }

    private func file(_ entries: [RangeEntry], prefix: String = "") -> [UInt8] {
        ExportFormat.firstLine(prefix: Array(prefix.utf8), revision: 7) + entries.flatMap(ExportFormat.line)
            + ExportFormat.lastLine(keys: entries.count)
    }

    @Test func `an export keeps all bytes, and no part of it is valid`() throws {
        let entries = [
            RangeEntry(key: [0], value: Array(0..<0x80)), entry("a", "\u{202E}\u{FEFF}é\\\u{85}😀"),
            RangeEntry(key: [0xFF], value: [0xC0, 0]),
        ]
        let bytes = file(entries)
        expectTrue(try parse(bytes) == entries && parse(bytes.dropLast()) == entries)
        for count in 0..<bytes.count - 1 {
            #expect(throws: ExportParser.ParseError.self) { try parse(Array(bytes.prefix(count))) }
        }
    }

    @Test func `an export may be saved as editors do`() throws {
        let (entries, newline) = ([entry("a", "1")], UInt8(ascii: "\n"))
        let windows = Array(file(entries).split(separator: newline).joined(separator: [0x0D, newline]))
        for bytes in [[0xEF, 0xBB, 0xBF] + windows, windows + [0x0D], windows + Array("\r\n \t".utf8)] {
            try expectEqual(parse(bytes), entries)
        }
    }

    @Test func `a plan has both sides of each write`() throws {
        let old = ["b", "c"].map { RangeEntry(key: Array($0.utf8), value: [0xFF], modified: 5) }
        let new = [entry("a", ""), entry("b", "1")]
        let planned: [RangeDifference] = [.missing(new[0]), .changed(expected: new[1], actual: old[0]), .extra(old[1])]
        let bytes =
            ExportFormat.firstLine(of: .plan, prefix: [], revision: 7) + planned.flatMap(ExportFormat.line(planning:))
            + ExportFormat.lastLine(keys: 3)
        var actual = ExportParser(side: .actual)
        try expectEqual(parse(bytes), new)
        expectTrue(try actual.add(bytes) == old && actual.seen == 7)
    }

    @Test func `an export with foreign, repeated or lost keys is rejected`() {
        let lost = ExportFormat.firstLine(prefix: [], revision: 7) + ExportFormat.lastLine(keys: 1)
        let files = [
            file([entry("b")], prefix: "a"), file([entry("a"), entry("a")]), file([entry("\0holdfast/x")]),
            file([entry("")]), file([]) + file([]), lost,
        ]
        for bytes in files { #expect(throws: ExportParser.ParseError.self) { try parse(bytes) } }
    }
}
