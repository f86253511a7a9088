import EtcdAPI
import Foundation
import HoldfastAPI
import Testing

/// The `.proto` files for clients in other languages must match the tables of this server.
@Suite struct ProtoFileTests {
    @Test("services, messages and enums stand in holdfast.proto as they are served")
    func same() throws {
        let file = try #require(APISchema.files.first { $0.package == "holdfast.v1" })
        let path = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../Sources/API/HoldfastAPI/Protos/\(file.name)").standardized
        let written = try String(contentsOf: path, encoding: .utf8).split(separator: "\n")
            .map { $0.prefix(upTo: $0.firstRange(of: "//")?.lowerBound ?? $0.endIndex) }
        let words = written.joined(separator: " ").replacing("{}", with: "{ }").split(separator: " ").map(String.init)
        let served = text(of: file).split(separator: " ").map(String.init)
        let difference = zip(words, served).enumerated().first { $0.element.0 != $0.element.1 }
        let place = difference?.offset ?? min(words.count, served.count)
        #expect(
            words == served,
            "written: \(words.dropFirst(max(place - 8, 0)).prefix(16)), served: \(served.dropFirst(max(place - 8, 0)).prefix(16))"
        )
    }

    private func text(of file: FileDescriptor) -> String {
        var text = "syntax = \"proto3\"; package \(file.package); "
        func short(_ name: some StringProtocol) -> String { String(name.dropFirst(file.package.count + 1)) }
        var service: Substring = ""
        for method in file.methods {
            if method.service != service {
                text += (service.isEmpty ? "" : "} ") + "service \(short(method.service)) { "
                service = method.service
            }
            let (sends, responses) = (method.streaming == .bidirectional, method.streaming != .unary)
            text += "rpc \(method.name)(\(sends ? "stream " : "")\(short(method.messages.request))) "
            text += "returns (\(responses ? "stream " : "")\(short(method.messages.response))); "
        }
        text += "} "
        for message in file.messages {
            text += "message \(short(message.name)) { "
            for value in file.enums where value.name.hasPrefix(message.name + ".") {
                text += "enum \(value.name.dropFirst(message.name.count + 1)) { \(names(of: value)) } "
            }
            for field in message.fields {
                text +=
                    "\(field.isRepeated ? "repeated " : "")\(type(of: field, in: message, short)) \(field.name) = \(field.number); "
            }
            text += "} "
        }
        for value in file.enums where !file.messages.contains(where: { value.name.hasPrefix($0.name + ".") }) {
            text += "enum \(short(value.name)) { \(names(of: value)) } "
        }
        return text
    }

    private func names(of value: EnumDescriptor) -> String {
        value.values.enumerated().map { "\($0.element) = \($0.offset);" }.joined(separator: " ")
    }

    private func type(of field: FieldDescriptor, in message: MessageDescriptor, _ short: (String) -> String) -> String {
        switch field.kind {
        case .message(let name): short(name)
        case .enumeration(let name):
            name.hasPrefix(message.name + ".") ? String(name.dropFirst(message.name.count + 1)) : short(name)
        case .bool, .int32, .int64, .uint32, .uint64, .string, .bytes: "\(field.kind)"
        }
    }
}
