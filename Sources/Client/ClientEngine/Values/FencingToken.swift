/// Identifies one holder of a resource: a lock, a leadership, a unique name or a partition.
///
/// Each holder has a higher ``number`` than all earlier ones. A store that remembers the highest number, and rejects lower ones,
/// is safe from holders that have lost the resource without noticing. ``HoldfastClient`` makes this cluster do so for every write under a lock.
public struct FencingToken: Hashable, Sendable, CustomStringConvertible {
    public let number: Int64
    /// The kind and name of the resource, as in `holdfast-fence` without the number.
    package let resource: String

    /// The token as in the request metadata `holdfast-fence`.
    public var description: String { "\(resource)=\(number)" }

    init(resource: String, _ number: Int64) { (self.resource, self.number) = (resource, number) }

    /// For a token that no response has as text, as on etcd.
    package init(_ kind: String, _ name: [UInt8], _ number: Int64) {
        self.number = number
        let text = Self.escaped(name)
        // A name with both `=` and `,` could be parsed as a list of tokens, so its commas are escaped.
        resource = "\(kind)/" + (text.contains("=") ? text.replacing(",", with: "%2c") : text)
    }

    /// Reads the text that ``description`` returns, for example to pass a token to another process.
    ///
    /// Under nested commands `HOLDFAST_FENCE` has several tokens. The result then has the number of the innermost,
    /// and ``withFencingTokens(_:isolation:_:)`` adds them all.
    public init?(_ text: String) {
        let bytes = text.utf8
        guard let equals = bytes.lastIndex(of: UInt8(ascii: "=")), bytes[..<equals].contains(UInt8(ascii: "/")),
            let number = Int64(Substring(bytes[bytes.index(after: equals)...]))
        else { return nil }
        (self.number, resource) = (number, String(Substring(bytes[..<equals])))
    }

    /// The tokens of a text that had several. A space in a name is escaped.
    package var parts: [FencingToken] {
        let words = description.split(separator: " ")
        let tokens = words.compactMap { FencingToken(String($0)) }
        return words.count > 1 && tokens.count == words.count ? tokens : [self]
    }

    /// The kind and name of the resource, such as `held` and the name of a lock.
    package var subject: (kind: String, name: String) { (kind, String(decoding: name, as: UTF8.self)) }

    package var kind: String { String(resource.prefix { $0 != "/" }) }

    package var name: [UInt8] {
        let parts = resource.dropFirst(kind.count + 1).split(separator: "%", omittingEmptySubsequences: false)
        let name = parts.dropFirst().flatMap { part -> [UInt8] in
            [UInt8(part.prefix(2), radix: 16) ?? 0] + Array(part.dropFirst(2).utf8)
        }
        return Array(parts[0].utf8) + name
    }

    /// Writes `%`, spaces and all bytes that are not printable ASCII as `%` and two hexadecimal digits.
    package static func escaped(_ name: [UInt8]) -> String {
        var text = ""
        for byte in name {
            if byte > 0x20, byte < 0x7F, byte != UInt8(ascii: "%") {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
            }
        }
        return text
    }
}
