import TestKit
import Testing

@testable import ClientCommands
@testable import TopicCommands

@Suite struct MessageKeyTests {
    @Test(
        "a key is a word or a JSON member, and empty if that is missing",
        arguments: [
            ("1", " ann\tlamp\n", "ann"), ("2", "ann  lamp red", "lamp"), ("3", "ann lamp", ""),
            ("id", #"{"a": {"id": 1}, "id": 7 }"#, "7"), ("id", #"{"id":"\u0037"}"#, "7"),
            (".a.id", #"{"id": 7, "a": {"id": "x"}}"#, "x"), ("a.id", #"{"a": 1}"#, ""), ("id", "no JSON", ""),
            ("1", "\u{FEFF}ann lamp", "ann"), ("id", "\u{FEFF}{\"a\": \"\t\", \"id\": 7}", "7"),
            ("id", #"{"a": [NaN, "\ud800\"],\\"], "id": "x y"}"#, "x y"),
        ])
    func key(field: String, message: String, expected: String) {
        expectEqual(MessageKey(field)?.bytes(in: Array(message.utf8)), Array(expected.utf8))
    }
}
