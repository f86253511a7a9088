import Foundation
import TestKit
import Testing

@testable import APIGenerator

@Suite struct DefinitionTests {
    private static let row = "json: NONE, page: NONE, access: ROOT, effect: READ, needs: [READ]"

    /// The Swift code for a definition whose line 2 is this one.
    private func generated(_ declarations: String) throws -> String {
        let checkout = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let options = checkout.appending(path: "Sources/API/Definitions/options.proto")
        let texts = [
            "options.proto": try String(contentsOf: options, encoding: .utf8),
            "api.proto": #"syntax = "proto3"; import public "a.proto"; import public "b.proto";"#,
            "a.proto": "syntax = \"proto3\"; package holdfast.v1; message Empty {}\n\(declarations)",
            "b.proto": #"syntax = "proto3"; package holdfast.v1; message Elsewhere {}"#,
        ]
        return try #require(Outputs.texts(for: Definitions.load { texts[$0] })["HoldfastAPI/Generated/a.proto.swift"])
    }

    private static func service(_ row: String, _ types: String = "(Empty) returns (Empty)") -> String {
        "service Keys { rpc Add\(types) { option (row) = { \(row) }; } }"
    }

    @Test func `a field and a method need no option for their names`() throws {
        let code = try generated("message A {\n// Why.\nrepeated bytes own_ids = 3; }\n" + Self.service(Self.row))
        expectTrue(code.contains("    /// Why.\n    public var ownIDs: [[UInt8]] = []\n"))
        expectTrue(code.contains(#".byteStrings(3, "own_ids", \.ownIDs),"#))
        expectTrue(code.contains("public static let keysAdd = Method<Empty, Empty>("))
    }

    @Test(arguments: [
        ("message A { bool a = 1; bool b = 1; }", "the number of b must be above 1"),
        ("message A { double a = 1; }", "double is neither a supported type nor declared or imported"),
        ("message A { Elsewhere a = 1; }", "Elsewhere is neither"),
        ("message A { oneof a { bool b = 1; } }", "a table cannot have b"),
        ("message A { option (code) = UNROLLED; bool a = 1; } message B { A a = 1; }", "a table cannot have a"),
        ("message A { option (module) = \"Raft\"; }", "the module must be one of"),
        ("message A { option (swift_name) = \"B\"; }", "options.proto declares no swift_name in MessageOptions"),
        ("message A { bool a = 1; // Why.", "a comment needs // and a line of its own"),
        ("message A { option (swift_type) = \"B; }", "the string does not end in its line"),
        ("message A { bool a = 1;", "expected a name, found the end of the file"),
        ("enum A { B = 0; C = 2; }", "expected 1, found 2"),
        ("option (default_code) = UNROLLED;", "expected service, message or enum, found option"),
        (service("json: NONE, page: NONE, effect: READ, needs: []"), "the row of Add lacks access"),
        (service(row + ", exept: [VOTER]"), "options.proto declares no row.exept"),
        (service(row + ", except: [VOTR]"), "row.except takes JOINED, "),
        (service(row + ", access: ROOT"), "row.access is given twice"),
        (service(row + ", waits: []"), "row.waits takes one value"),
        (service(row + ", paths: [\"/a\"]"), "json: ETCD needs paths"),
        (service(row + ", waits: true", "(Empty) returns (stream Empty)"), "waits is only for a unary method"),
        (service(row, "(stream Empty) returns (Empty)"), "a stream of requests needs a stream of responses"),
    ])
    func `a mistake is an error that names its line`(declarations: String, text: String) {
        let error = #expect(throws: GeneratorError.self) { try generated(declarations) }
        #expect(error?.description.hasPrefix("a.proto:2: \(text)") == true, "\(error?.description ?? "")")
    }
}
