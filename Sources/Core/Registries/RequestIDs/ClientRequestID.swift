package import Bytes

/// The request ID of a client's write, which is executed at most once, however often it is sent.
public enum ClientRequestID: Hashable, Sendable {
    /// A sequence number of a client whose ID the cluster has issued. It is executed at most once in the lifetime of the cluster.
    case issued(client: UInt64, sequence: UInt64)
    /// A text that the client chose. It is valid until a moment of cluster time (in nanoseconds), and rejected from then on.
    /// Without one its result is stored for ``ClientRequestLimits/keptNanoseconds``, and afterwards the text counts as new.
    case named([UInt8], expires: UInt64?)

    /// The ID as the libraries spell it: they percent-encode only spaces, `%` and bytes that are not printable
    /// ASCII. Nil if it has that spelling already, or would be too long in it.
    package var respelled: ClientRequestID? {
        func isPlain(_ byte: UInt8) -> Bool { (0x21..<0x7F).contains(byte) && byte != UInt8(ascii: "%") }
        func digit(_ byte: UInt8) -> UInt8? { UInt8(String(Unicode.Scalar(byte)), radix: 16) }
        guard case .named(let text, let expires) = self, !text.allSatisfy(isPlain) else { return nil }
        var (rest, spelled) = (text[...], [UInt8]())
        while var byte = rest.popFirst() {
            // A `%` without two digits stands for itself.
            if byte == UInt8(ascii: "%"), case let digits = rest.prefix(2).compactMap(digit), digits.count == 2 {
                byte = digits[0] << 4 | digits[1]
                rest.removeFirst(2)
            }
            spelled += isPlain(byte) ? [byte] : Array("%\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8)
        }
        guard spelled != text, spelled.count <= ClientRequestLimits.nameBytesMax else { return nil }
        return .named(spelled, expires: expires)
    }

    package func add(to hash: inout StableHash) {
        switch self {
        case .issued(let client, let sequence):
            hash.add(client)
            hash.add(sequence)
        case .named(let text, let expires):
            hash.add(text)
            hash.add(expires ?? 0)
        }
    }
}

/// The format in the request metadata `holdfast-request-id`.
extension ClientRequestID: CustomStringConvertible {
    public var description: String {
        switch self {
        case .issued(let client, let sequence): "c/\(client)/\(sequence)"
        case .named(let text, let expires):
            "u/\(String(decoding: text, as: UTF8.self))" + (expires.map { ";expires=\($0 / 1_000_000)" } ?? "")
        }
    }

    /// Replaces the bytes with those of ``description``.
    package func describe(in bytes: inout [UInt8]) {
        guard case .issued(let client, let sequence) = self else { return bytes = Array(description.utf8) }
        func write(_ number: UInt64, to writer: inout ByteWriter) {
            if number >= 10 { write(number / 10, to: &writer) }
            writer.write(UInt8(ascii: "0") + UInt8(number % 10))
        }
        let text = { (writer: inout ByteWriter) in
            writer.write(UInt8(ascii: "c"))
            writer.write(UInt8(ascii: "/"))
            write(client, to: &writer)
            writer.write(UInt8(ascii: "/"))
            write(sequence, to: &writer)
        }
        ByteWriter.withBytes(atMost: 43, text) { bytes.replace(with: $0) }
    }
}
