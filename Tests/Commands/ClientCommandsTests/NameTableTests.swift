import EtcdAPI
import Holdfast
import TestKit
import Testing

@testable import ClientCommands
@testable import NameCommands
@testable import PartitionCommands
@testable import UserCommands

@Suite struct NameTableTests {
    private func entries(_ bytes: [UInt8], encoding: String = "UTF-8", columns: [String]? = nil, header: Int? = nil)
        throws -> [String]
    {
        var table = try NameTable(CSVReader(bytes, encoding: encoding), columns: columns, headerLine: header)
        var all: [String] = []
        while let entry = try table.next() { all.append(entry.defect ?? "\(entry.name)=\(entry.owner)") }
        expectEqual(all.count, table.count)
        return all
    }

    private func entries(_ text: String, columns: [String]? = nil, header: Int? = nil) throws -> [String] {
        try entries(Array(text.utf8), columns: columns, header: header)
    }

    @Test(
        "a table is read as spreadsheets and databases save it",
        arguments: [
            "José,7\n\"Li, \"\"B\"\"\",8\n", "\u{FEFF}name;owner\r\nJosé;7\r\n;\r\nname;owner\r\n\"Li, \"\"B\"\"\";8",
            "Users of 2026,,\n\nID,City,User Name\r7,a@b,José,\r8,,\"Li, \"\"B\"\"\",\r",
            "sep=|\n# export\nJosé|7\nLi, \"B\"|8\n", "José\t7\nLi, \"B\"\t8\n",
        ])
    func forms(text: String) throws {
        let expected = ["José=7", "Li, \"B\"=8"]
        try expectEqual(entries(text), expected)
        let units = text.utf16.drop { $0 == 0xFEFF }
        try expectEqual(entries([0xFF, 0xFE] + units.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }), expected)
    }

    @Test(
        "a header decides, and only the rows below it are read",
        arguments: [
            "username,id,joined\nann,7,2026-03-01\nbob,8,1.3.2026\n", "id,email,created_at\n7,ann,1\n8,bob,2\n",
            "id,username,paid\n7,ann,yes\n8,bob,no\n",
            "id|username\n7|ann\n8|bob\n(2 rows)\n", "id, username\n7, ann\n8, bob\n",
            "\"\",\"username\",\"id\"\n\"1\",\"ann\",7\n\"2\",\"bob\",8\n", ",id,username\n0,7,ann\n1,8,bob\n",
            "Users, all\n-----\n\"username\";\"id\"\n\"ann\";\"7\"\n\"bob\";\"8\"\n",
            "# of March 3, 2024\nusername,id,bio\nann,7,\"Ann\n--- ---\nhello\"\n\"bob\",8,x\n",
            "\u{FEFF}username,id\nann,7\n\u{FEFF}\"id\",\"username\"\n8,bob\n",
        ])
    func headers(text: String) throws { try expectEqual(entries(text), ["ann=7", "bob=8"]) }

    @Test("the user can name the encoding, the columns and the header")
    func options() throws {
        try expectEqual(entries([0x8A, 0xE9, 0x2C, 0x37], encoding: "windows-1252"), ["Šé=7"])
        try expectEqual(entries(Array("id,username\n2,lan".utf8), encoding: "windows-1258"), ["lan=2"])
        try expectEqual(entries("Konto;Ort;Benutzer\n7;Ulm;ann", columns: ["benutzer", "Konto"]), ["ann=7"])
        try expectEqual(entries("_id,id,username\nx1,2,ann\n", columns: ["username", "_id"]), ["ann=x1"])
        try expectEqual(entries("id,username,email\nu1,ann,a@x\n", columns: ["2", "1"]), ["ann=u1"])
        try expectEqual(
            entries("a-7,ann\n\\N,bob\na-12,cid", columns: ["2", "1"]).map { $0.hasPrefix("the ") },
            [
                false, true, false,
            ])
        try expectEqual(entries("ann,7,\nbob,8,\ncid,9,x", columns: ["1", "2"]), ["ann=7", "bob=8", "cid=9"])
        try expectEqual(entries("v1\nnick,team\nann,red\n", columns: ["1", "2"], header: 2), ["ann=red"])
        try expectEqual(entries("nick,team\nann,red\n", header: 0), ["nick=team", "ann=red"])
    }

    @Test(
        "unknown titles are never claimed",
        arguments: [
            "ID,user_login,user_email\n1,ann,a@x\n", "\"SamAccountName\",\"ObjectGUID\"\n\"ann\",\"7f1c0d52-0001\"\n",
            "version:v1.0\nName Required,User name Required\nAnn,a@x\n", "nickname,auth0Id\nann,u1001\n",
            "0,1\nann,7\n", "V1,V2\nann,V7\n", "nick,team\nann,red\n", "Export,2024\nnick,no\nann,7\n",
            "Benutzer;Konto\n", "ann,7\nnick,no\nbob,8\n",
        ], [nil, ["1", "2"]])
    func unknownHeader(text: String, columns: [String]?) throws {
        let error = #expect(throws: CommandError.self) { try entries(text, columns: columns) }
        expectEqual(error?.text.contains("add --header"), true)
    }

    @Test(
        "a file that could be misread is rejected with its line",
        arguments: [
            ("ann,7\n\"bob,8\n", "line 2: a quote is not closed"),
            ("ann,7\n\"b\nb\",9\nLi, B,8\n", "line 4 has 3 fields"),
            ("ann,7,x\n", "line 1 does not show"), ("1001,ann\n1002,bob\n", "line 1 does not show"),
            ("acme,ann@example.com\n", "line 1 does not show"), ("[\"ann\",1]\n", "line 1 does not show"),
            ("Members as of January, 2027\nann,7\n", "line 1 does not show"),
            ("account-1,4915112345671\n", "line 1 does not show"),
            ("ann,7\nname,id\nbob,8\n", "line 2 is a header, and line 1"),
            ("ann,auth0|7\n", "the rows contain , and |"),
            ("id,name,email\n7,Ann,a@b\n", "line 1: the names could be in any of the columns name, email"),
            ("id,name,screen_name\n7,Ann Lee,ann\n", "line 1: the names could be in any"),
            (",name,id\nasmith,Ann Smith,1\n", "line 1: the names could be in any"),
            ("id,customer_id,username\n1,7,ann\n", "line 1: the owners could be in any of the columns id, customer_id"),
            ("uuid,username,account_id\na-1,ann,7\n", "line 1: the owners could be in any"),
            ("\"name\",\"id\"\n\"1\",\"ann\",7\n", "line 2 has 3 fields"),
            ("username,id,note\nLi, B,8,\n", "line 2 has 4 fields"),
            ("username  id\nann       7\n", "each row has one field"),
            ("id\tlogin\tbio\n2\tbob\t\"Hi\n3\tcy\t5 ft 11\"\n", "lines 2 to 3 are one field in quotes"),
            ("id,username\n1,ann\nid,name\n1,Admins\n", "line 3 looks like the header"),
            (
                ",name,owner,kind,expires,lease,metadata\n0,steps,trim,rule,,,\n",
                "line 1: this export has other columns"
            ),
        ])
    func rejected(text: String, message: String) {
        expectEqual(#expect(throws: CommandError.self) { try entries(text) }?.text.hasPrefix(message), true)
    }

    @Test(arguments: [
        " id | username \n----+----------\n  7 | ann\n(1 row)\n", "  7 | ann\n  8 | bob\n",
        "+----+------+\n| id | name |\n+----+------+\n|  7 | ann  |\n", "id,username\n--,--------\n 7,ann     \n",
    ])
    func `an aligned table is rejected`(text: String) {
        let error = #expect(throws: CommandError.self) { try entries(text, columns: ["2", "1"]) }
        expectEqual(error?.text.contains("--csv"), true)
    }

    @Test("--verbatim claims what is doubtful, but no name that has lost its spaces")
    func verbatim() throws {
        func all(isVerbatim: Bool) throws -> [NameTable.Entry] {
            var table = try NameTable(CSVReader(Array("name,id\nNULL,7\nbob ,8\n".utf8)), isVerbatim: isVerbatim)
            return try [table.next(), table.next()].compactMap(\.self)
        }
        try expectEqual(all(isVerbatim: false).map(\.isDoubtful), [true, false])
        try expectEqual(all(isVerbatim: true).map { $0.defect == nil }, [true, false])
    }

    @Test(
        "a value that an exporter has mangled is reported",
        arguments: [
            "NULL,8", "(NULL),8", "b,nan", "-,8", "TRUE,8", "#NAME?,8", "b,#N/D", "b,1e+05", "b,1.23457E+11",
            "b,1234567890123450000", "491511234.0,8", "b,8.0", "b,\"1,008\"", "b,1.008", "b,1'008", "1-Mar,8",
            "3/1/24,8", "Apr-92,8", "01. Mrz,8", "2,bob7",
            "2025-03-01,8", "Bj?rn,8", "Bj\u{C3}\u{B6}rn,8", "JosĂ©,8", "Bj”rn,8", "Bj<U+00F6>rn,8", "'b',8", "'@cid,8",
            "CORP\\\\b,8", "bob\\r,8", "\"bob,2\ncy\",8", "b,\"8 \"", "ann ,8", "nick,uid", "first,min", "Total,3",
            "# of March 3,2024", "b,8,",
        ])
    func mangled(row: String) throws {
        let found = try entries("name,id\nann,7\n\(row)\n\"NULL\",9\nBj\u{F6}rn,10\n")
        expectEqual(found.map { $0.hasPrefix("the ") }, [false, true, false, false], "\(found)")
    }

    @Test("the rows of a joined table with other columns are reported")
    func joined() throws {
        let found = try entries("username,id\nann,1\n2,bob\n3,dan7\n")
        expectEqual(found.map { $0.hasPrefix("the owner") }, [false, true, true], "\(found)")
    }

    @Test("ordinary values are not reported, and a row of data is not taken for a header")
    func intact() throws {
        let names = ["O'Neil", "jan-12", "2.0", "#tag", "CORP\\tom", "JÄÄSKELÄ", "山田", "a.b+c@x.org"]
        let owners = ["acme", "10.0.0.100", "12e4", "david", "cus_N8x", "https://x/?id=1", "auth0|7", "7f1c0d52-0001"]
        let rows = zip(names, owners).map { "\($0),\($1),owner,email\n" }
        try expectEqual(
            entries("username,account,role,method\n" + rows.joined()), zip(names, owners).map { "\($0)=\($1)" })
    }

    @Test("a load file has the load of the partition, of keys, or both")
    func loadFiles() {
        expectEqual(LoadFiles.Report(Array(" 12.5\r\n".utf8))?.load, 12.5)
        let report = LoadFiles.Report(Array("   3 customer 42\n1\tb\n".utf8))
        expectTrue(report?.load == 4 && report?.keys == ["customer 42": 3, "b": 1])
        for text in ["-1", "nan", "1,5", "a 1"] { #expect(LoadFiles.Report(Array(text.utf8)) == nil) }
    }

    @Test func `a member without any report does not count as idle`() {
        let places = [PartitionAssignment(owner: "ann"), .init(owner: "bob")]
        let text = PartitionLoadText(members: [.init("ann"), .init("bob")], places: places, loads: [0: 40])
        #expect(String(decoding: text.lines.bytes, as: UTF8.self).contains("the hottest worker has 100 %"))
    }

    @Test("the chart of load shows members, partitions and moves")
    func chart() {
        let places = [
            PartitionAssignment(owner: "ann"), .init(owner: "ann", nextOwner: "bob"), .init(owner: "bob"),
            .init(owner: "bob"),
        ]
        let text = PartitionLoadText(
            members: [.init("ann"), .init("bob")], places: places, loads: [0: 60, 1: 20, 2: 20])
        expectEqual(
            String(decoding: text.lines.bytes, as: UTF8.self),
            """
            load: 100 in all; the hottest worker has 160 % of its share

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
        expectTrue(found.resources.map(\.resource) == [resource] && found.others.isEmpty)
    }
}
