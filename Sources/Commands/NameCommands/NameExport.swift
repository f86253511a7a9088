internal import CommandCore
internal import Holdfast
internal import Observability

/// The CSV of `unique export`. It has the rules, then the claims, then the blocks and quarantines, and a last row that shows that it is complete.
///
/// Fields have the escapes of ``Escapes`` for all that a terminal or a spreadsheet would not show as it is.
enum NameExport {
    enum Kind: String, Sendable { case claim, block, quarantine, rule, end }

    static let titles = ["name", "owner", "kind", "expires", "lease", "metadata"]

    /// - Parameter expires: in milliseconds since 1970.
    static func row(
        _ kind: Kind, _ name: String = "", _ owner: String = "", expires: Int64? = nil, lease: LeaseID? = nil,
        metadata: [UInt8] = []
    ) -> [UInt8] {
        let time = expires.map { Timestamp(millisecondsSince1970: $0).text } ?? ""
        // A spreadsheet would take a lease such as 12e4 for a number.
        let middle = ",\(kind.rawValue),\(time),\(lease.map { "0x\($0)" } ?? ""),"
        var row: [UInt8] = []
        row.reserveCapacity(name.utf8.count + 1 + owner.utf8.count + middle.utf8.count + metadata.count)
        row += field(Array(name.utf8))
        row.append(UInt8(ascii: ","))
        row += field(Array(owner.utf8))
        row += middle.utf8
        row += field(metadata)
        return row
    }

    private static func field(_ bytes: [UInt8]) -> [UInt8] {
        guard let first = bytes.first else { return [] }
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count)
        for piece in TextPieces(bytes) {
            switch piece {
            case .invalid(let byte): text += Escapes.byte(byte)
            case .scalar("\\"): text += "\\\\".utf8
            case .scalar("\""): text += "\"\"".utf8
            case .scalar(let scalar) where (0x20..<0x7F).contains(scalar.value): text.append(UInt8(scalar.value))
            case .scalar(let scalar) where scalar.isPrintable: text += scalar.utf8
            case .scalar(let scalar): text += scalar.utf8.flatMap(Escapes.byte)
            }
        }
        // A spreadsheet runs a formula, and an import reports what looks mangled.
        if "=+-@#".utf8.contains(first)
            || MangledValue.reason(String(decoding: text, as: UTF8.self), in: [.unquoted, .owner]) != nil
        {
            text = Array(bytes.flatMap(Escapes.byte))
        }
        let needsQuotes = text.contains { byte in
            switch Unicode.Scalar(byte) {
            case ",", ";", "|", "\"", " ": true
            default: false
            }
        }
        return needsQuotes ? Array("\"".utf8) + text + "\"".utf8 : text
    }

    /// The bytes of a field; nil if it has an unknown escape.
    static func unescaped(_ field: String) -> [UInt8]? {
        var (rest, bytes) = (Array(field.utf8)[...], [UInt8]())
        bytes.reserveCapacity(rest.count)
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "\\") else {
                bytes.append(byte)
                continue
            }
            let kind = rest.popFirst()
            if kind == byte {
                bytes.append(byte)
                continue
            }
            guard kind == UInt8(ascii: "x"), rest.count >= 2,
                let escaped = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
            else { return nil }
            bytes.append(escaped)
            rest.removeFirst(2)
        }
        return bytes
    }

    /// A row for each rule, by the name of its flag, and one for each reserved word. That of the steps is never missing.
    static func rules(of definition: NamespaceDefinition) -> [(name: String, value: String)] {
        let policy = definition.policy
        return [("steps", policy.steps.joined(separator: ","))]
            + definition.rules.filter {
                !["claims", "steps", "unicode-version", "reserved", "quarantine"].contains($0.name)
            }
            + (policy.quarantine == .zero ? [] : [("quarantine", "\(Int64(policy.quarantine / .milliseconds(1)))ms")])
            + policy.reserved.map { ("reserved", $0) }
    }

    /// Returns false if the rule is unknown, or its value invalid.
    static func apply(rule name: String, _ value: String, to policy: inout NamePolicy) -> Bool {
        // A spreadsheet writes TRUE.
        switch (name, Int(value), Bool(value.lowercased()), DurationText.read(value)) {
        case ("steps", _, _, _): policy.steps = value.split(separator: ",").map(String.init)
        case ("allowed", _, _, _): policy.allowed = value
        case ("reserved", _, _, _): policy.reserved.append(value)
        case ("bytes-min", let number?, _, _): policy.bytesMin = number
        case ("bytes-max", let number?, _, _): policy.bytesMax = number
        case ("claims-max", let number?, _, _): policy.claimsMax = number
        case ("claims-per-owner-max", let number?, _, _): policy.claimsPerOwnerMax = number
        case ("quarantine", _, _, let time?): policy.quarantine = time
        case ("hide-owners", _, let isOn?, _): policy.hidesOwners = isOn
        case ("owners-are-users", _, let isOn?, _): policy.ownersAreUsers = isOn
        case ("index-owners", _, let isOn?, _): policy.indexesOwners = isOn
        default: return false
        }
        return true
    }
}
