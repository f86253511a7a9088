internal import EtcdAPI

/// How keys and values are written in arguments, and in the format `simple`.
enum Notation {
    case text, hex, base64
    /// Used only in the output.
    case escapes

    var flags: [String] { self == .text ? [] : [self == .escapes ? "--print-hex" : "--\(self)"] }

    func argument(_ bytes: [UInt8]) -> String { self == .escapes ? bytes.string : write(bytes) }

    func write(_ bytes: [UInt8]) -> String {
        switch self {
        case .text: bytes.string
        case .hex: bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        case .base64: bytes.base64
        case .escapes: bytes.map { "\\x" + Self.hex.write([$0]) }.joined()
        }
    }
}

/// What the commands for keys must print.
extension ResponseOp {
    func text(_ notation: Notation) -> String {
        func pairs(_ all: [KeyValue]) -> String {
            all.map { "\(notation.write($0.key))\n\(notation.write($0.value))\n" }.joined()
        }
        return switch response {
        case .put(let put): "OK\n" + pairs(put.prevKV.map { [$0] } ?? [])
        case .deleteRange(let deletion): "\(deletion.deleted)\n" + pairs(deletion.prevKVs)
        case .range(let range): pairs(range.kvs)
        case .txn(let done):
            (done.succeeded ? "SUCCESS\n" : "FAILURE\n") + done.responses.map { "\n" + $0.text(notation) }.joined()
        case nil: ""
        }
    }

    /// - Parameter revision: the store's revision after a write.
    func values(in format: CommandOutput.Format, for request: RequestOp, at revision: Int64) -> [String: String] {
        let isRead = if case .range = response { true } else { false }
        return switch format {
        case .json: json.merging(isRead ? [:] : ["header.revision": "\(revision)"]) { $1 }
        case .table: table(for: request, at: revision)
        case .fields: fields
        case .simple, .protobuf: [:]
        }
    }

    private var json: [String: String] {
        switch response {
        case .put(let put): return (put.prevKV ?? KeyValue()).json.below("prev_kv")
        case .deleteRange(let deletion):
            return [String: String].list(deletion.prevKVs.map(\.json)).below("prev_kvs").adding([
                "deleted": "\(deletion.deleted)"
            ])
        case .range(let range):
            return [String: String].list(range.kvs.map(\.json)).below("kvs").adding([
                "count": "\(range.count)", "more": "\(range.more)",
            ])
        case .txn(let done):
            return [String: String].list(done.responses.map { $0.json.below("Response.response_\($0.name)") }).below(
                "responses"
            )
            .adding(["succeeded": "\(done.succeeded)"])
        case nil: return [:]
        }
    }

    private var name: String {
        switch response {
        case .put: "put"
        case .deleteRange: "delete_range"
        case .range: "range"
        case .txn, nil: "txn"
        }
    }

    private func table(for request: RequestOp, at revision: Int64) -> [String: String] {
        switch (request.request, response) {
        case (.range(let asked), .range(let range)):
            asked.countOnly ? ["0.count": "\(range.count)"] : .list(range.kvs.map(\.row))
        case (.deleteRange(let asked), .deleteRange(let deletion)):
            asked.prevKV ? .list(deletion.prevKVs.map(\.row)) : ["0.deleted": "\(deletion.deleted)"]
        case (_, .txn(let done)): .list(done.responses.map { _ in ["outcome": done.succeeded ? "SUCCESS" : "FAILURE"] })
        default: ["0.revision": "\(revision)"]
        }
    }

    private var fields: [String: String] {
        func numbers(_ all: [KeyValue], _ prefix: String) -> [String: String] {
            let paths: [String: KeyPath<KeyValue, Int64>] = [
                "\(prefix)CreateRevision": \.createRevision, "\(prefix)ModRevision": \.modRevision,
                "\(prefix)Version": \.version, "\(prefix)Lease": \.lease,
            ]
            return paths.mapValues { path in all.map { "\($0[keyPath: path])" }.joined(separator: " ") }
        }
        return switch response {
        case .put(let put): numbers(put.prevKV.map { [$0] } ?? [], "Prev")
        case .deleteRange(let deletion): numbers(deletion.prevKVs, "Prev").adding(["Deleted": "\(deletion.deleted)"])
        case .range(let range): numbers(range.kvs, "").adding(["Count": "\(range.count)", "More": "\(range.more)"])
        case .txn(let done): ["Succeeded": "\(done.succeeded)"]
        case nil: [:]
        }
    }
}

extension KeyValue {
    var json: [String: String] {
        [
            "key": key.base64, "value": value.base64, "create_revision": "\(createRevision)",
            "mod_revision": "\(modRevision)", "version": "\(version)", "lease": "\(lease)",
        ]
    }

    fileprivate var row: [String: String] {
        ["value": value.string, "created": "\(createRevision)", "modified": "\(modRevision)", "version": "\(version)"]
    }
}

/// Builds ``CommandOutput/values``.
extension [String: String] {
    static func list(_ elements: [Self]) -> Self {
        var values = ["#": "\(elements.count)"]
        for (number, element) in elements.enumerated() { values.merge(element.below("\(number)")) { $1 } }
        return values
    }

    func below(_ path: String) -> Self { Self(uniqueKeysWithValues: map { ("\(path).\($0.key)", $0.value) }) }

    func adding(_ other: Self) -> Self { merging(other) { $1 } }
}
