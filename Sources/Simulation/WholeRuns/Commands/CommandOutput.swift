internal import Bytes
internal import Holdfast
internal import JSON

/// How a command has ended, and what it has printed.
struct CommandOutput: Sendable {
    enum Format: String, CaseIterable {
        case simple, json, table, fields, protobuf

        /// The formats of a command that does not print a response of etcd's API.
        static let common: [Format] = [.simple, .json, .table]
    }

    let format: Format
    let code: Int32
    let output: String
    let errors: String
    /// The output by paths, such as `kvs.0.key` and `kvs.#` in JSON, `0.version` and `#` in a table, and `Count` in fields.
    /// Nil if it is not in the format.
    let values: [String: String]?

    /// The error of the cluster with which the command has ended.
    var cause: HoldfastError?
    /// Whether the command has wrapped that error in its own message, for example because it has made some of its
    /// writes.
    var isCauseWrapped = false

    /// - Parameter isStream: whether it prints a JSON object for each event. Their paths begin with their number.
    init(_ format: Format, code: Int32, output: [UInt8], errors: [UInt8], isStream: Bool) {
        (self.format, self.code, self.output, self.errors) = (format, code, output.string, errors.string)
        let lines = self.output.split(separator: "\n")
        values =
            switch format {
            case .json: try? Self.values(ofJSON: lines, isStream: isStream)
            case .table: Self.values(ofTable: lines)
            case .fields: Self.values(ofFields: lines)
            case .simple, .protobuf: [:]
            }
    }

    /// Whether it has these values, below a path. Empty and zero values may be missing, as in etcdctl's JSON.
    func has(_ expected: [String: String], below path: String = "") -> Bool {
        guard let values else { return false }
        return expected.allSatisfy { name, value in
            values[path + name].map { $0 == value } ?? ["", "0", "false"].contains(value)
        }
    }

    /// The path of the element of a list that has this value in this field.
    func element(of list: String, with name: String, _ value: String) -> String? {
        paths(of: list).first { values?[$0 + name] == value }
    }

    /// One field of each element of a list.
    func column(_ name: String, of list: String) -> [String] { paths(of: list).compactMap { values?[$0 + name] } }

    func paths(of list: String) -> [String] {
        (0..<(values?[list + "#"].flatMap { Int($0) } ?? 0)).map { "\(list)\($0)." }
    }

    private static func values(ofJSON lines: [Substring], isStream: Bool) throws -> [String: String]? {
        guard isStream || lines.count <= 1 else { return nil }
        var values = isStream ? ["#": "\(lines.count)"] : [:]
        for (number, line) in lines.enumerated() {
            let isWhole = try Array(line.utf8).withUnsafeBytes { bytes in
                var reader = JSONReader(bytes)
                try read(&reader, at: isStream ? "\(number)." : "", into: &values)
                return reader.isAtEnd
            }
            guard isWhole else { return nil }
        }
        return values
    }

    /// - Parameter path: ends with a dot, unless it is empty.
    private static func read(_ reader: inout JSONReader, at path: String, into values: inout [String: String]) throws {
        let name = String(path.dropLast())
        switch try reader.peek() {
        case .object:
            try reader.beginObject()
            while let member = try reader.nextName() { try read(&reader, at: "\(path)\(member).", into: &values) }
        case .array:
            try reader.beginArray()
            var count = 0
            while try reader.nextElement() {
                try read(&reader, at: "\(path)\(count).", into: &values)
                count += 1
            }
            values[path + "#"] = "\(count)"
        case .string: values[name] = try reader.readString()
        case .number: values[name] = try reader.readInteger().map { "\($0.isNegative ? "-" : "")\($0.magnitude)" }
        case .bool: values[name] = "\(try reader.readBool())"
        case .null: try reader.readNull()
        }
    }

    private static func values(ofTable lines: [Substring]) -> [String: String]? {
        guard lines.allSatisfy({ $0.hasPrefix("+-") || $0.hasPrefix("| ") }) else { return nil }
        let rows = lines.filter { $0.hasPrefix("|") }.map { line in
            line.split(separator: "|").map { $0.split(separator: " ").joined(separator: " ") }
        }
        var values = ["#": "\(rows.dropFirst().count)"]
        for (number, row) in rows.dropFirst().enumerated() {
            for (title, cell) in zip(rows[0], row) { values["\(number).\(title.lowercased())"] = cell }
        }
        return values
    }

    /// The values of a field that repeats are separated by spaces.
    private static func values(ofFields lines: [Substring]) -> [String: String]? {
        var values: [String: [Substring]] = [:]
        for line in lines {
            let parts = line.split(separator: " ", maxSplits: 2)
            guard parts.count == 3, parts[1] == ":" else { return nil }
            values[String(parts[0].dropFirst().dropLast()), default: []].append(parts[2])
        }
        return values.mapValues { $0.joined(separator: " ") }
    }
}

extension [UInt8] {
    var string: String { String(decoding: self, as: UTF8.self) }

    /// The Base64 encoding, with padding.
    var base64: String {
        var text: [UInt8] = []
        withUnsafeBytes { Base64.standard.append($0, to: &text) }
        return text.string
    }
}
