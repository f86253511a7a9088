internal import EtcdAPI
internal import HoldfastAPI
internal import JSON
internal import JSONAPI
internal import Protobuf
internal import YAML

/// JSON texts, and JSON requests to the gateway.
enum JSONTargets {
    static let json = FuzzTarget(
        "json", "JSON texts", dictionary: ["true", "false", "null", "\\u00e4", "\\ud83d\\ude00", "1e5", "-0"],
        seeds: { texts.map { Array($0.utf8) } }, check: checkJSON)

    static let gateway = FuzzTarget(
        "gateway", "requests of the JSON gateway: a byte for the method, then the body",
        dictionary: ["\"key\":", "\"range_end\":", "\"success\":", "\"requestPut\":", "\"compare\":", "\"value\":"],
        seeds: gatewaySeeds, check: checkGateway)

    private static let texts = [
        #"{"key":"Zm9v","range_end":"Zm9w","limit":"10","serializable":true}"#,
        #"{"a":[1,-2.5e3,true,null,{"b":"\u00e4\ud83d\ude00\n"}],"c":{}}"#, " [ 1 , 2 ] 3 ", "\"\"", "-0", "[[[[]]]]",
    ]

    // MARK: JSON

    @Sendable
    private static func checkJSON(_ input: [UInt8]) throws {
        guard let written = rewritten(input) else { return }
        try require(rewritten(written) == written, "a text that was read and written is the same when it is read again")
        try checkYAML(written)
    }

    /// Configuration files may be in JSON, and are read as YAML.
    private static func checkYAML(_ text: [UInt8]) throws {
        // One value, within YAML's limit of nesting.
        guard text.count(where: { $0 == 0x0A }) == 1,
            text.count(where: { $0 == 0x5B || $0 == 0x7B }) <= YAMLLimits.depthMax
        else { return }
        do throws(YAMLError) {
            guard let node = try YAMLReader.read(String(decoding: text, as: UTF8.self)) else { return }
            var again: [UInt8] = []
            append(node, to: &again)
            again.append(0x0A)
            try requireSame(again, text)
        } catch {
            // YAML allows fewer characters than JSON.
            if error.reason.hasPrefix("a control character") { return }
            throw BrokenProperty("JSON is read as YAML: \(error) in \(String(decoding: text, as: UTF8.self))")
        }
    }

    private static func requireSame(_ one: [UInt8], _ other: [UInt8]) throws(YAMLError) {
        if one != other { throw YAMLError(line: 1, String(decoding: one, as: UTF8.self)) }
    }

    private static func append(_ node: YAMLNode, to text: inout [UInt8]) {
        switch node.content {
        case .scalar(let scalar) where scalar.style == .text: text.appendJSONString(scalar.text)
        case .scalar(let scalar): text += Array(scalar.text.utf8)
        case .list(let nodes):
            text.appendJSON("[")
            for (place, node) in nodes.enumerated() {
                if place > 0 { text.appendJSON(",") }
                append(node, to: &text)
            }
            text.appendJSON("]")
        case .map(let entries):
            text.appendJSON("{")
            for (place, entry) in entries.enumerated() {
                if place > 0 { text.appendJSON(",") }
                text.appendJSONString(entry.key)
                text.appendJSON(":")
                append(entry.value, to: &text)
            }
            text.appendJSON("}")
        }
    }

    /// Parses all values of a text and writes them again; returns nil if the text is not JSON.
    private static func rewritten(_ text: [UInt8]) -> [UInt8]? {
        text.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes)
            var skipper = JSONReader(bytes)
            var written: [UInt8] = []
            do throws(JSONError) {
                while !reader.isAtEnd {
                    try copyValue(from: &reader, to: &written)
                    try skipper.skipValue()
                    // Skipping a value must end at the same byte as parsing it.
                    guard skipper.offset == reader.offset else { return [] }
                    written.append(0x0A)
                }
            } catch {
                return nil
            }
            return written
        }
    }

    private static func copyValue(from reader: inout JSONReader, to text: inout [UInt8]) throws(JSONError) {
        switch try reader.peek() {
        case .object:
            try reader.beginObject()
            text.appendJSON("{")
            var isFirst = true
            while let name = try reader.nextName() {
                if !isFirst { text.appendJSON(",") }
                isFirst = false
                text.appendJSONString(name)
                text.appendJSON(":")
                try copyValue(from: &reader, to: &text)
            }
            text.appendJSON("}")
        case .array:
            try reader.beginArray()
            text.appendJSON("[")
            var isFirst = true
            while try reader.nextElement() {
                if !isFirst { text.appendJSON(",") }
                isFirst = false
                try copyValue(from: &reader, to: &text)
            }
            text.appendJSON("]")
        case .string: text.appendJSONString(try reader.readString())
        case .number:
            // Numbers that are not 64-bit integers are not compared, so any replacement works.
            guard let number = try reader.readInteger() else { return text.appendJSON("0.5") }
            if number.isNegative { text.appendJSON("-") }
            text.appendJSONNumber(number.magnitude)
        case .bool: text.appendJSON(try reader.readBool() ? "true" : "false")
        case .null:
            try reader.readNull()
            text.appendJSON("null")
        }
    }

    // MARK: Gateway

    private static let transcoder = JSONTranscoder()
    private static let table = TranscodingTable()

    @Sendable
    private static func checkGateway(_ input: [UInt8]) throws {
        guard let first = input.first else { return }
        let methods = AnyMethod.all
        let method = methods[Int(first) % methods.count]
        guard let requests = try? transcoder.requests(of: method, in: Array(input.dropFirst())) else { return }
        for request in requests {
            let json = try json(of: request, method)
            let again = try? transcoder.requests(of: method, in: json)
            // Protobuf does not distinguish `null` from a default value.
            try require(
                again?.count == 1, "a request written as JSON is read again: \(String(decoding: json, as: UTF8.self))")
            try require(
                again.map { isSame(method.requestType, $0[0], request) } == true,
                "a request written as JSON and read again is the same: \(String(decoding: json, as: UTF8.self))")
        }
    }

    private static func json(of request: [UInt8], _ method: AnyMethod) throws -> [UInt8] {
        guard let message = table.message(method.messageNames.request) else {
            throw BrokenProperty("the gateway knows \(method.messageNames.request)")
        }
        // JSON members may have any order; protobuf fields are written in the order of their numbers.
        var json: [UInt8] = []
        let ordered = ordered(method.requestType, request)
        do throws(TranscodingError) {
            try ordered.withUnsafeBufferPointer { (bytes) throws(TranscodingError) in
                try table.write(message, UnsafeRawBufferPointer(bytes), to: &json)
            }
        } catch {
            throw BrokenProperty("a request of the gateway can be written as JSON: \(error)")
        }
        return json
    }

    private static func ordered<Message: ProtobufMessage>(_ type: Message.Type, _ bytes: [UInt8]) -> [UInt8] {
        (try? Message(decoding: bytes).encoded()) ?? []
    }

    private static func isSame<Message: ProtobufMessage>(
        _ type: Message.Type, _ one: [UInt8], _ other: [UInt8]
    ) -> Bool {
        guard let one = try? Message(decoding: one), let other = try? Message(decoding: other) else { return false }
        return one == other
    }

    @Sendable
    private static func gatewaySeeds() -> [[UInt8]] {
        let bodies = [
            texts[0],
            #"{"key":"Zm9v","value":"YmFy","lease":7,"prev_kv":true,"name":"root","password":"x","role":"r","TTL":"60","ID":1}"#,
            #"{"compare":[{"key":"Zm9v","target":"VALUE","value":"YmFy"}],"success":[{"requestPut":{"key":"Zm9v"}}],"failure":[]}"#,
            #"{"create_request":{"key":"Zm9v","filters":["NOPUT"]}}{"cancel_request":{"watch_id":"0"}}"#,
            #"{"peerURLs":["http://127.0.0.1:2380"],"isLearner":true,"action":"GET","perm":{"permType":"READWRITE"}}"#,
        ]
        return AnyMethod.all.indices.flatMap { method in
            bodies.enumerated().filter { $0.offset == 1 || (method + $0.offset) % 3 == 0 }.map {
                [UInt8(method)] + Array($0.element.utf8)
            }
        }
    }
}
