import EtcdAPI
import Holdfast
import Testing

@testable import ClientCommands

@Suite struct NameTableTests {
    private func entries(_ bytes: [UInt8], _ encoding: CSVReader.Encoding = .utf8, columns: [String]? = nil) throws
        -> [String]
    {
        var (table, all) = (try NameTable(CSVReader(bytes, encoding: encoding), columns: columns), [String]())
        while let entry = try table.next() { all.append("\(entry.name)=\(entry.owner)") }
        #expect(all.count == table.count)
        return all
    }

    @Test(
        "a table is read as spreadsheets and databases save it",
        arguments: [
            "José,7\n\"Li, \"\"B\"\"\",8\n", "\u{FEFF}name;owner\r\nJosé;7\r\n;\r\nname;owner\r\n\"Li, \"\"B\"\"\";8",
            "Users of 2026,,\n\nID,City,User Name\r7,a@b,José\r8,,\"Li, \"\"B\"\"\",\r",
            "sep=|\n# export\nJosé | 7\nLi, \"B\" | 8\n", "José\t7\nLi, \"B\"\t8\n",
        ])
    func forms(text: String) throws {
        let expected = ["José=7", "Li, \"B\"=8"]
        #expect(try entries(Array(text.utf8)) == expected)
        let units = text.utf16.drop { $0 == 0xFEFF }
        #expect(try entries([0xFF, 0xFE] + units.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }) == expected)
    }

    @Test("another encoding and other columns can be named")
    func options() throws {
        #expect(try entries([0x8A, 0xE9, 0x2C, 0x37], .windows1252) == ["Šé=7"])
        #expect(try entries(Array("Konto;Ort;Benutzer\n7;Ulm;ann".utf8), columns: ["benutzer", "Konto"]) == ["ann=7"])
        #expect(try entries(Array("7,ann\n\\N,bob".utf8), columns: ["2", "1"]) == ["ann=7", "bob="])
    }

    @Test(
        "a file that could be misread is rejected with its line",
        arguments: [
            ("ann,7\n\"bob,8\n", "line 2: a quote is not closed"),
            ("Benutzer;Konto\nann;7\n", "line 1 may be a header"),
            ("ann,7\n\"b\nb\",9\nLi, B,8\n", "line 4 has 3 fields"), ("ann,7,x\n", "line 1 has 3 fields"),
            ("ann,7\nname,id\nbob,8\n", "line 2 is a header, and line 1"),
            ("ann,auth0|7\n", "the rows contain , and |"),
            ("id,name,email\n7,Ann,a@b\n", "line 1: the names could be in any of the columns name, email"),
        ])
    func rejected(text: String, message: String) {
        #expect(#expect(throws: CommandError.self) { try entries(Array(text.utf8)) }?.text.hasPrefix(message) == true)
    }

    @Test("a load file has the load of the partition, of keys, or both")
    func loadFiles() {
        #expect(LoadFiles.Report(Array(" 12.5\r\n".utf8))?.load == 12.5)
        let report = LoadFiles.Report(Array("   3 customer 42\n1\tb\n".utf8))
        #expect(report?.load == 4 && report?.keys == ["customer 42": 3, "b": 1])
        for text in ["-1", "nan", "1,5", "a 1"] { #expect(LoadFiles.Report(Array(text.utf8)) == nil) }
    }

    @Test("the chart of load shows members, partitions and moves")
    func chart() {
        let places = [
            PartitionAssignment(owner: "ann"), .init(owner: "ann", nextOwner: "bob"), .init(owner: "bob"),
            .init(owner: "bob"),
        ]
        let text = PartitionLoadText(
            members: [.init("ann"), .init("bob")], places: places, loads: [0: 60, 1: 20, 2: 20])
        #expect(
            String(decoding: text.lines.bytes, as: UTF8.self) == """
                load: 100 in all; the hottest member has 160 % of its share

                ann  ████████████████████████▒▒▒▒▒▒▒▒  160 %  80  █▃
                bob  ████████░░░░░░░░                   40 %  20  ▃  (1 without a report)

                hottest partitions: 0 (60), 1 (20), 2 (20)

                """)
    }

    @Test(
        "the permissions of each kind of resource are recognized as that one",
        arguments: ProtectedResource.Kind.allCases)
    func resources(kind: ProtectedResource.Kind) {
        let resource = ProtectedResource(kind: kind, name: Array("mail".utf8))
        let found = ProtectedResource.recognize(resource.permissions(.write).reversed())
        #expect(found.resources.map(\.resource) == [resource] && found.others.isEmpty)
    }
}
