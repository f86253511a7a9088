internal import Bytes
internal import LinuxSystem

/// The hosts of a certificate, as the value of its extension in DER (RFC 5280 §4.2.1.6).
enum AlternativeNames {
    private static let dnsTag: UInt8 = 0x82
    private static let addressTag: UInt8 = 0x87
    private static let labels: [UInt8: String] = [0x81: "email", dnsTag: "DNS", 0x86: "URI"]

    /// Empty without hosts.
    static func encode(_ hosts: [String]) throws(TLSError) -> [UInt8] {
        var names: [UInt8] = []
        for host in hosts {
            var address: [UInt8] = []
            switch SocketAddress(host.contains(":") ? "[\(host)]:0" : "\(host):0")?.host {
            case _ where !host.isNumericAddress && !host.withoutLastDot.isEmpty:
                names += element(dnsTag, Array(host.withoutLastDot.utf8))
                continue
            case .v4(let number) where !host.isEmpty:
                if host.contains(":") { address = Array(repeating: 0, count: 10) + [0xFF, 0xFF] }
                address.appendBigEndian(number)
            case .v6(let high, let low, _): for half in [high, low] { address.appendBigEndian(half) }
            default: throw TLSError("cannot make a certificate for \(host): it is not a valid address")
            }
            names += element(addressTag, address)
        }
        return names.isEmpty ? [] : element(0x30, names)
    }

    /// Such as `DNS:localhost, IP Address:127.0.0.1`. Names after damaged or missing bytes are left out.
    static func text(of value: [UInt8]) -> String {
        value.withUnsafeBytes { bytes in
            var (cursor, names) = (ByteCursor(bytes), [String]())
            _ = header(&cursor)
            while let (tag, count) = header(&cursor), let name = cursor.readBytes(count) {
                names.append(text(of: name, tag: tag))
            }
            return names.joined(separator: ", ")
        }
    }

    private static func text(of name: [UInt8], tag: UInt8) -> String {
        func number(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }
        if let label = labels[tag] {
            return "\(label):" + String(decoding: name.map { (0x20..<0x7F).contains($0) ? $0 : 0x3F }, as: UTF8.self)
        }
        guard tag == addressTag, name.count == 4 || name.count == 16 else { return "other" }
        let host: SocketAddress.Host =
            name.count == 4
            ? .v4(UInt32(number(name[...]))) : .v6(high: number(name[..<8]), low: number(name[8...]), scope: 0)
        return "IP Address:" + SocketAddress(host, port: 0).description.dropLast(2).filter { !"[]".contains($0) }
    }

    /// Tag, length and contents.
    static func element(_ tag: UInt8, _ contents: [UInt8]) -> [UInt8] {
        var length: [UInt8] = []
        length.appendBigEndian(UInt64(contents.count))
        let digits = Array(length.drop { $0 == 0 })
        return [tag] + (contents.count < 0x80 ? [length[7]] : [0x80 | UInt8(digits.count)] + digits) + contents
    }

    private static func header(_ cursor: inout ByteCursor) -> (tag: UInt8, count: Int)? {
        guard let tag = cursor.readBigEndian(UInt8.self), let first = cursor.readBigEndian(UInt8.self) else {
            return nil
        }
        guard first >= 0x80 else { return (tag, Int(first)) }
        guard first <= 0x83, let digits = cursor.readBytes(Int(first & 0x7F)) else { return nil }
        return (tag, digits.reduce(0) { $0 << 8 | Int($1) })
    }
}
