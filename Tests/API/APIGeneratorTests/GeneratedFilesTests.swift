import Foundation
import TestKit
import Testing

@testable import APIGenerator

@Suite struct GeneratedFilesTests {
    private static let checkout = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
    private static let api = checkout.appending(path: APIFolder.path)

    @Test func `the committed files are those that the definitions give`() throws {
        let outdated = try APIFolder(checkout: Self.checkout).changes().map(\.path)
        expectEqual(outdated, [], "To write them again, run: swift run APIGenerator")
    }

    @Test func `an edited, a missing and a leftover file are found and corrected`() throws {
        let copy = URL.temporaryDirectory.appending(path: "api-generator-\(UUID())")
        let api = copy.appending(path: APIFolder.path)
        try FileManager.default.createDirectory(at: api.deletingLastPathComponent(), withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: copy) }
        try FileManager.default.copyItem(at: Self.api, to: api)
        let edited = "CoreMessages/Generated/kv.proto.swift"
        let leftover = "EtcdAPI/Generated/gone.proto.swift"
        let missing = "HoldfastAPI/Protos/holdfast/v1/holdfast.proto"
        for path in [edited, leftover] { try Data().write(to: api.appending(path: path)) }
        try FileManager.default.removeItem(at: api.appending(path: missing))

        let folder = APIFolder(checkout: copy)
        let changes = try folder.changes()
        for change in changes { try folder.apply(change) }

        expectEqual(changes.map(\.path), [edited, leftover, missing])
        try expectEqual(folder.changes().map(\.path), [])
    }

    @Test func `the file for users has all of Holdfast's declarations, and neither imports nor options`() throws {
        func text(_ path: String) -> String? {
            try? String(contentsOf: Self.api.appending(path: path), encoding: .utf8)
        }
        let own = try Definitions.load { text("Definitions/\($0)") }.filter { $0.package == "holdfast.v1" }
        let published = try #require(text("HoldfastAPI/Protos/holdfast/v1/holdfast.proto"))
        let plain = published.split(separator: "\n").filter { !$0.contains("//") }.joined(separator: "\n")
        expectTrue(!plain.contains("import ") && !plain.contains("option ") && !plain.contains("["))

        // The parser wants a block after each method.
        let file = try Parser.parse(plain.replacing(");", with: ") {}"), path: "holdfast.proto")
        expectEqual(declarations(in: [file]), declarations(in: own))
    }

    private func declarations(in files: [ProtoFile]) -> [String] {
        let methods = files.flatMap(\.services).flatMap { service in
            service.methods.map {
                "\(service.name) \($0.name) \($0.request.written) \($0.response.written) "
                    + "\($0.streamsRequests) \($0.streamsResponses)"
            }
        }
        let messages = files.flatMap(\.messages).map { message in
            "\(message.fullName) \(message.fields.map { "\($0.isRepeated) \($0.type.written) \($0.name) \($0.number)" })"
        }
        let enums = files.flatMap(\.allEnums).map { "\($0.fullName) \($0.values.map(\.name))" }
        return (methods + messages + enums).sorted()
    }
}
