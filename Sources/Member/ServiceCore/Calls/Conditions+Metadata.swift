internal import Bytes
public import Coordination
internal import MVCC

/// The request ID in a call's metadata.
public enum RequestIDField: Hashable, Sendable {
    case absent
    case malformed
    case valid(ClientRequestID, acknowledged: UInt64)

    public init(_ text: UnsafeRawBufferPointer) {
        self = ConditionsText.operation(text).map { .valid($0.id, acknowledged: $0.acknowledged) } ?? .malformed
    }
}

/// Parses the conditions in a call's metadata: a request ID, with which a write is executed once, and fencing tokens that must be current.
public enum ConditionsText {
    public static let operationField = Array("holdfast-request-id".utf8)
    public static let fenceField = Array("holdfast-fence".utf8)
    public static let minRevisionField = Array("holdfast-min-revision".utf8)

    /// The elements of a field's value, without the blanks around them. HTTP and gRPC let any sender join fields of one name with commas.
    public static func elements(of value: UnsafeRawBufferPointer) -> [Slice<UnsafeRawBufferPointer>] {
        value.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map { element in
            var element = element.drop(while: isBlank)
            while element.last.map(isBlank) == true { element.removeLast() }
            return element
        }
    }

    /// Appends the fencing tokens of a field. Commas separate them, or blanks as in `HOLDFAST_FENCE`.
    ///
    /// A name may contain commas and blanks too. So a run of them is a separator only if two of these three hold: it
    /// contains a blank, the text before it ends like a token, and the text after it begins with a kind of token.
    public static func appendFences(in value: UnsafeRawBufferPointer, to fences: inout [[UInt8]]) {
        func isSeparator(_ byte: UInt8) -> Bool { byte == UInt8(ascii: ",") || isBlank(byte) }
        var (start, next) = (0, 0)
        while let begin = value[next...].firstIndex(where: isSeparator) {
            let end = value[begin...].firstIndex { !isSeparator($0) } ?? value.count
            let signs = [
                value[begin..<end].contains(where: isBlank),
                value[next..<begin].last { $0 &- UInt8(ascii: "0") > 9 } == UInt8(ascii: "="),
                fenceKinds.contains { value[end...].starts(with: $0.utf8) },
            ]
            if signs.count(where: \.self) >= 2 {
                fences.append(Array(value[start..<begin]))
                start = end
            }
            next = end
        }
        fences.append(Array(value[start...]))
    }

    private static let fenceKinds = ["lock/", "held/", "lease/", "claim/", "item/", "partition/"]

    private static func isBlank(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }

    /// `c/<client>/<sequence>[/<acknowledged>]`, or `u/<text>[;expires=<cluster time in milliseconds>]`.
    static func operation(_ value: UnsafeRawBufferPointer) -> (id: ClientRequestID, acknowledged: UInt64)? {
        if value.count > 2, value[0] == UInt8(ascii: "c"), value[1] == UInt8(ascii: "/") { return issued(value) }
        let text = String(decoding: value, as: UTF8.self)
        guard value.starts(with: "u/".utf8) else { return nil }
        guard value.firstRange(of: ";expires=".utf8) != nil else {
            // A value with a comma and a space is two IDs that a sender has joined.
            let isValid =
                (3...ClientRequestLimits.nameBytesMax + 2).contains(value.count)
                && value.firstRange(of: ", ".utf8) == nil
            return isValid ? (.named(Array(value[2...]), expires: nil), 0) : nil
        }
        guard let mark = text.utf8.lastIndex(of: UInt8(ascii: ";")) else { return nil }
        let (name, expiry) = (text[..<mark].utf8.dropFirst(2), text[mark...])
        guard !name.isEmpty, name.count <= ClientRequestLimits.nameBytesMax, expiry.hasPrefix(";expires="),
            let milliseconds = UInt64(expiry.dropFirst(9)), milliseconds <= UInt64.max / 1_000_000
        else { return nil }
        // Reject two IDs that a sender has joined.
        guard !name.contains(UInt8(ascii: ",")) || !text[..<mark].contains(";expires=") else { return nil }
        return (.named(Array(name), expires: milliseconds * 1_000_000), 0)
    }

    /// Parses the bytes directly, because every write of the Swift client has such an ID.
    private static func issued(_ value: UnsafeRawBufferPointer) -> (id: ClientRequestID, acknowledged: UInt64)? {
        var next = 2
        func number() -> UInt64? {
            if next < value.count, value[next] == UInt8(ascii: "+") { next += 1 }
            let start = next
            var number: UInt64 = 0
            while next < value.count, value[next] != UInt8(ascii: "/") {
                let digit = UInt64(value[next] &- UInt8(ascii: "0"))
                guard digit < 10, number < 1 << 60 || number <= (UInt64.max - digit) / 10 else { return nil }
                (number, next) = (number &* 10 &+ digit, next &+ 1)
            }
            defer { next += 1 }
            return next > start ? number : nil
        }
        guard let client = number(), let sequence = number(), client > 0, sequence > 0,
            let acknowledged = next > value.count ? 0 : number(), acknowledged < sequence, next > value.count
        else { return nil }
        return (.issued(client: client, sequence: sequence), acknowledged)
    }

    /// `lock/<name>=<token>` for locks and elections of etcd's API, `held/<name>=<token>` for fenced locks, `claim/<namespace>/<value>=<token>`,
    /// `partition/<group>/<number>=<epoch>`, `item/<queue>/<id>=<token>`, or `lease/<id in hexadecimal digits>=<token>`. Names are percent-encoded.
    static func fence(_ value: [UInt8]) -> Fence? {
        guard let mark = value.lastIndex(of: UInt8(ascii: "=")), let slash = value.firstIndex(of: UInt8(ascii: "/")),
            slash < mark, let token = Int64(String(decoding: value[(mark + 1)...], as: UTF8.self)), token > 0,
            let name = unescaped(value[(slash + 1)..<mark])
        else { return nil }
        switch String(decoding: value[..<slash], as: UTF8.self) {
        case "lock": return Fence(.queue(name), token: token)
        case "held": return FencedLockQueue(name).map { Fence(.hold($0), token: token) }
        case "lease":
            guard let number = Int64(String(decoding: name, as: UTF8.self), radix: 16), number != 0 else { return nil }
            return Fence(.lease(LeaseID(number)), token: token)
        case "claim":
            guard let slash = name.firstIndex(of: UInt8(ascii: "/")) else { return nil }
            return Fence(.claim(ClaimName(Array(name[..<slash]), Array(name[(slash + 1)...]))), token: token)
        case "item":
            guard let slash = name.lastIndex(of: UInt8(ascii: "/")) else { return nil }
            return Fence(
                .item(mark: Array(name[..<slash]) + Array(".taken".utf8) + Array(name[slash...])), token: token)
        case "partition":
            guard let slash = name.lastIndex(of: UInt8(ascii: "/")),
                let partition = UInt16(String(decoding: name[(slash + 1)...], as: UTF8.self)),
                PartitionLimits.isGroup(Array(name[..<slash])), partition < PartitionLimits.partitionsMax
            else { return nil }
            return Fence(.partition(Array(name[..<slash]), Int(partition)), token: token)
        default: return nil
        }
    }

    /// The reverse of ``fence(_:)``.
    package static func text(_ kind: String, _ name: [UInt8], token: Int64) -> String {
        // A name with both `=` and `,` could be parsed as a list of tokens, so its commas are escaped.
        let special = UInt8(ascii: name.contains(UInt8(ascii: "=")) ? "," : "%")
        var text: [UInt8] = []
        text.reserveCapacity(name.count + 32)
        text += kind.utf8
        text.append(UInt8(ascii: "/"))
        for byte in name {
            let isPlain = (0x21..<0x7F).contains(byte) && byte != UInt8(ascii: "%") && byte != special
            if isPlain { text.append(byte) } else { text += "%\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8 }
        }
        text.append(UInt8(ascii: "="))
        text += String(token).utf8
        return String(decoding: text, as: UTF8.self)
    }

    package static func text(of name: LockName, token: Int64) -> String {
        if case .lock = name { text("held", name.bytes, token: token) } else { text("lock", name.bytes, token: token) }
    }

    private static func unescaped(_ text: ArraySlice<UInt8>) -> [UInt8]? {
        var bytes: [UInt8] = []
        var rest = text
        while let letter = rest.popFirst() {
            guard letter == UInt8(ascii: "%") else {
                bytes.append(letter)
                continue
            }
            guard rest.count >= 2, let byte = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else {
                return nil
            }
            bytes.append(byte)
            rest.removeFirst(2)
        }
        return bytes
    }
}
