import EtcdAPI
import Holdfast
import Testing

@testable import ClientCommands

@Suite struct NameTableTests {
    private func entries(_ bytes: [UInt8], _ encoding: CSVReader.Encoding = .utf8, columns: [String]? = nil) throws
        -> [String]
    {
        var (table, all) = (try NameTable(CSVReader(bytes, encoding: encoding), columns: columns), [String]())
        while let entry = try table.next() { all.append(entry.defect ?? "\(entry.name)=\(entry.owner)") }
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
        #expect(
            try entries(Array("7,ann\n\\N,bob".utf8), columns: ["2", "1"]) == [
                "ann=7", "the owner \\N stands for a missing value; put it in quotes if it is none",
            ])
        #expect(try entries(Array("ann,7,\nbob,8,\ncid,9,x".utf8), columns: ["1", "2"]).count == 3)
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
            ("customer_no,nickname\n1001,ann\n1002,bob\n", "line 1 may be a header"),
            ("0,1\nann,7\n", "line 1 may be a header"),
            ("V1,V2\nann,a7\n", "line 1 may be a header"), ("1001,ann\n1002,bob\n", "there is no header"),
            ("nick,team\nann,red\n", "there is no header"), ("C1,user1\nC2,user2\n", "there is no header"),
            ("\"name\",\"id\"\n\"1\",\"ann\",7\n", "line 2 has 3 fields"),
            ("'username','id'\n'ann',1\n", "line 1: the quotes around 'username'"),
            ("username  id\n--------  --\nann       7\n", "each row has one field"),
            ("name,id,note\nLi, B,8,\n", "line 2 has 4 fields"),
            ("id\tname\tbio\n2\tbob\t\"Hi\n3\tcy\t5 ft 11\"\n", "lines 2 to 3 are one field in quotes"),
            (
                "id,name,screen_name\n7,Ann Lee,ann\n",
                "line 1: the names could be in any of the columns name, screen_name"
            ),
            ("id,customer_id,username\n1,7,ann\n", "line 1: the owners could be in any of the columns id, customer_id"),
            ("ID,user_login,email\n1,ann,a@x\n", "line 1: the names could be in any of the columns user_login, email"),
            ("id,customerid,username\n1,501,ann\n2,502,bob\n", "line 1: the owners could be in any of the columns"),
            ("cus_NffrFeUf7NV2Hb,as1234\ncus_QhTzKpLmWxYbRc,bl2201\n", "there is no header"),
            ("id,username\n1,ann\nid,name\n1,Admins\n", "line 3 looks like the header"),
            ("id,username,no\n1,ann,1001.0\n2,bob,1001.0\n", "line 1: the owners could be in any of the columns"),
            (",name,id\nasmith,Ann Smith,1\n", "line 1: the names could be in any of the columns"),
            ("uid,username,account\n1001,ann,free\n", "line 1: the owners could be in any of the columns"),
            ("id,username,customer\n1,ann,cus_i0Vp\n2,bob,cus_cpXz\n", "line 1: the owners could be in any"),
            ("xKq3z,user1\nbRtwe,user2\n", "there is no header"),
            ("uuid,username,account_id\na-1,ann,7\n", "line 1: the owners could be in any of the columns"),
            ("nickname,auth0_id\nann,u1001\n", "line 1 may be a header"),
            ("account-1,4915112345671\naccount-2,4915112345672\n", "there is no header"),
            ("id,username,created\n1,ann,2020-01-01\nid,email,username\n3,c@x,carl\n", "line 3 looks like the header"),
            ("id,username\n1,ann\n,username\n0,carl\n", "line 3 looks like the header"),
            ("name,id\nann,cus_N8xk2LqP0a\ncus_P5hd9WsX2c,carl\n", "line 3 looks as if name and owner had changed"),
            ("name,id\nann92,u1001\nbob,u1002\nu1004,dora\n", "line 4 looks as if name and owner had changed"),
            ("name,id\nann,7\nuid,nick\n8,bob\n", "line 4 looks as if name and owner had changed places"),
            (
                ",name,owner,kind,expires,lease,metadata\n0,steps,trim,rule,,,\n",
                "line 1: this export has other columns"
            ),
        ])
    func rejected(text: String, message: String) {
        #expect(#expect(throws: CommandError.self) { try entries(Array(text.utf8)) }?.text.hasPrefix(message) == true)
    }

    @Test(
        "the output of SQL clients and statistics programs, and files that were joined, have only their rows",
        arguments: [
            " id | username \n----+----------\n  7 | ann\n  8 | bob\n(2 rows)\n\nTime: 0.412 ms\n",
            "+----+----------+\n| id | username |\n+----+----------+\n|  7 | ann      |\n|  8 | bob      |\n+----+----------+\n2 rows in set (0.00 sec)\n",
            "Changed database context to 'shop'.\r\nid,username\r\n--,--------\r\n7,ann\r\n8,bob\r\n\r\n(2 rows affected)\r\n",
            "\"\",\"username\",\"id\"\n\"1\",\"ann\",7\n\"2\",\"bob\",8\n", ",id,username\n0,7,ann\n1,8,bob\n",
            "Users\n-----\n\"username\",\"id\"\n\"ann\",\"7\"\n\"bob\",\"8\"\n",
            "username,id,bio\nann,7,\"Ann\n--- ---\nhello\"\n\"bob\",8,x\n",
            "| username | id |\n|----------|----|\n| ann      | 7  |\n| bob      | 8  |\n",
            "\u{FEFF}username,id\nann,7\n\u{FEFF}\"ID\",\"Login\"\n8,bob\n",
        ])
    func exporters(text: String) throws { #expect(try entries(Array(text.utf8)) == ["ann=7", "bob=8"]) }

    @Test(
        "an aligned table gives only plain values that end in their line",
        arguments: [
            "| 3 | bob  +|\n|   |       |\n", "| 3 | bob\nby |\n", "+---+-------+\n| 3 | bob   |\n|   | by    |\n",
            "| 3 | \"bob\" |\n", "| 3.| bobby.|\n|.4 |.tables|\n",
        ])
    func framedTable(rows: String) throws {
        let top =
            "SET\nTiming is on.\nPager is off.\nselect * from \"user\"\n| id | name |\n|---|-------|\n| 2 | ann |\n"
        let found = try entries(Array((top + rows).utf8))
        #expect(found.count > 1 && found.filter { !$0.hasPrefix("the ") } == ["ann=2"], "\(found)")
    }

    @Test("--verbatim claims what is doubtful, but no name that has lost its spaces")
    func verbatim() throws {
        func all(isVerbatim: Bool) throws -> [NameTable.Entry] {
            var table = try NameTable(CSVReader(Array("name,id\nNULL,7\nbob ,8\n".utf8)), isVerbatim: isVerbatim)
            return try [table.next(), table.next()].compactMap(\.self)
        }
        #expect(try all(isVerbatim: false).map(\.isDoubtful) == [true, false])
        #expect(try all(isVerbatim: true).map { $0.defect == nil } == [true, false])
    }

    @Test("an unknown header is not claimed", arguments: ["nickname,auth0Id", "nick,s3account"], [nil, ["1", "2"]])
    func unknownHeader(header: String, columns: [String]?) throws {
        let found = try entries(Array("\(header)\nann,u1001\nbob,u1002\n".utf8), columns: columns)
        #expect(found == ["the row may be a header", "ann=u1001", "bob=u1002"])
    }

    @Test(
        "a value that an exporter has mangled is reported",
        arguments: [
            "NULL,8", "NA,8", "b,nan", "#NAME?,8", "1-Mar,8", "TRUE,8", "b,1e+05", "b,1.23457E+11", "b,8.0",
            "b,\"1,008\"",
            "b,1234567890123450000", "Bj?rn,8", "Bj\u{C3}\u{B6}rn,8", "Bj<U+00F6>rn,8", "nick,uid", "CORP\\\\b,8",
            "\\x40b,8", "# of March 3,2024", "#tag,", "b,-8.0", "491511234.0,8", "b,1.008", "b,\"1,008.00\"",
            "b,1.234.567.890", "b,\"1,00,008\"", "'b',8", "b,1 008", "b,1'008",
            "3/1/24,8", "b,#N/D", "#¡VALOR!,8", "-,8", "b,[8]", "ann Total,8", "2026/3/1,8", "3月1日,8", "12:30:00 AM,8",
            "VRAI,8", "\"bob,2\ncy,3\ndan\",8", "ann ,8",
            "V1,V2", "('b',8)", "bob\\r,8", "bob     +,8", "b,1.0000001E7", "Jos<e9>,8", "JosĂ©,8", "РђРЅРЅР°,8",
            "b,\"8 \"", "ann_x000D_,8", "'@cid,8",
            "01-mars,8", "2025-03-01,8", "(NULL),8", "Bj√∂rn,8", "Jos├⌐,8", "Bj÷rn,8", "JosÚ,8",
            "Bj”rn,8", "Jos‚,8", "b,null", "1.00E-05,8",
            "2024-03-01 00:00:00,8",
        ])
    func mangled(row: String) throws {
        let found = try entries(Array("name,id\nann,7\n\(row)\n\"NULL\",9\nBj\u{F6}rn,10\n".utf8))
        #expect(found.map { $0.hasPrefix("the ") } == [false, true, false, false], "\(found)")
    }

    @Test("a row of data is not taken for a header, nor a second row of titles or a total for data")
    func rowsAndTitles() throws {
        let roles = "username,account,role,method\nann,acme,member,sso\nbob,acme,owner,email\ncid,init,admin,sso\n"
        #expect(try entries(Array(roles.utf8)) == ["ann=acme", "bob=acme", "cid=init"])
        #expect(try entries(Array("id,username,email\nu1,ann,a@x\n".utf8), columns: ["2", "1"]) == ["ann=u1"])
        #expect(try entries(Array("_id,id,username\nx1,2,ann\n".utf8), columns: ["username", "_id"]) == ["ann=x1"])
        #expect(try entries(Array(" name  | id\n-------+----\n O'Neil |  7\n".utf8)) == ["O'Neil=7"])
        let found = try entries(Array("# of March 3, 2024\nname,id\nfirst,min\nann,u1\nbob,u2\ncid,u3\nTotal,3\n".utf8))
        #expect(found.map { $0.hasPrefix("the ") } == [true, false, false, false, true])
    }

    @Test("what shows only beside other rows is reported")
    func evidenceOfOtherRows() throws {
        func reported(_ text: String) throws -> [Bool] { try entries(Array(text.utf8)).map { $0.hasPrefix("the ") } }
        let rounded = "name,id\n" + (1...4).map { "n\($0),1234567890123\($0)50\n" }.joined()
        #expect(try reported(rounded) == [true, true, true, true])
        #expect(try !reported(rounded + "n5,1234567890123551\n").contains(true))
        #expect(try reported("name,id\nann,7\nTotal,1\nname,id\nbob,8\n") == [false, true, false])
        #expect(
            try reported("name,id,created\nann,1001,2024-01-01\nbob,1002,2024-01-02\ncid,10") == [false, false, true])
        #expect(try reported("id|username\n1|ann\n2|cid|\n3|bob\n") == [false, true, false])
        #expect(try !reported("name,id\na,c_N7\nb,c_Qh\nc,c_P4\nd,c_9a\ne,c_77\n").contains(true))
        #expect(try !reported("name,id\na,x7Kq2b\nb,QhTzKp\nc,P4aaBc\nd,9aXyzw\n").contains(true))
        #expect(try reported(" id | name\n----+-----\n  1 | ann\n  2 |\n") == [false, true])
        let indexed = try entries(Array(",0,1\n0,ann,11\n1,bob,12\n".utf8), columns: ["2", "3"])
        #expect(indexed == ["the row may be a header", "ann=11", "bob=12"])
        let floats = "name,id\n" + (1...3).map { "n\($0),\(1_234_567_890_123_456_768 + 256 * $0)\n" }.joined()
        #expect(try reported(floats) == [true, true, true])
        #expect(try !reported(floats + "n4,1234567890123456789\n").contains(true))
        #expect(try reported("name,id\nann,7\nbob,8\n\nExported by,9\n") == [false, false, true])
        #expect(try reported(" id | username | bio\n----+-----+---\n  1 | ann | a +\n    |     | b\n") == [false])
        let wrapped = "| name | id |\n|---|---|\n| ann | \(String(repeating: "a1", count: 30)) |\n| | a1a1 |\n"
        #expect(try reported(wrapped) == [true, true])
        #expect(try reported(" name | id\n---+---\n bob\\r | 7\n do    ra | 8\n") == [true, true])
        #expect(throws: CommandError.self) {
            try entries(
                Array("id,username,name\n1,ann,A\nid,name,nick\n3,C F,carl\n".utf8), columns: ["username", "id"])
        }
    }

    @Test("a load file has the load of the partition, of keys, or both")
    func loadFiles() {
        #expect(LoadFiles.Report(Array(" 12.5\r\n".utf8))?.load == 12.5)
        let report = LoadFiles.Report(Array("   3 customer 42\n1\tb\n".utf8))
        #expect(report?.load == 4 && report?.keys == ["customer 42": 3, "b": 1])
        for text in ["-1", "nan", "1,5", "a 1"] { #expect(LoadFiles.Report(Array(text.utf8)) == nil) }
    }

    @Test func `a member without any report does not count as idle`() {
        let places = [PartitionAssignment(owner: "ann"), .init(owner: "bob")]
        let text = PartitionLoadText(members: [.init("ann"), .init("bob")], places: places, loads: [0: 40])
        #expect(String(decoding: text.lines.bytes, as: UTF8.self).contains("the hottest member has 100 %"))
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
