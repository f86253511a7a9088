/// The rules that turn the names of a definition into those of Swift. An option replaces each result.
enum SwiftNames {
    private static let acronyms = ["id": "ID", "ids": "IDs", "kv": "KV", "kvs": "KVs", "ttl": "TTL", "urls": "URLs"]

    /// Makes `prevKV` of `prev_kv`, `id` of `ID` and `keys` of `Keys`.
    static func property(_ name: String) -> String {
        name.split(separator: "_").enumerated().map { index, word in
            if index > 0 { return acronyms[String(word)] ?? type(String(word)) }
            return word.contains(where: \.isLowercase)
                ? word.prefix(1).lowercased() + word.dropFirst() : word.lowercased()
        }.joined()
    }

    /// Makes `notEqual` of `NOT_EQUAL`.
    static func value(_ name: String) -> String { property(name.lowercased()) }

    /// Makes `Operand` of `operand`.
    static func type(_ name: String) -> String { name.prefix(1).uppercased() + name.dropFirst() }
}

extension Message {
    var swiftName: String { options["swift_type"] ?? name }
}

extension Field {
    var swiftName: String { options["swift_name"] ?? SwiftNames.property(name) }
}

extension Oneof {
    var swiftName: String { options["swift_oneof"] ?? SwiftNames.property(name) }
    var swiftType: String { SwiftNames.type(swiftName) }
}

extension Enumeration {
    /// With the type that contains it.
    func swiftName(in message: Message?) -> String {
        options["swift_enum"] ?? message.map { "\($0.swiftName).\(name)" } ?? name
    }
}

extension Enumeration.Value {
    var swiftName: String { options["swift_value"] ?? SwiftNames.value(name) }
}

extension Method {
    func swiftName(in service: Service) -> String { options["row.name"] ?? SwiftNames.property(service.name) + name }
}
