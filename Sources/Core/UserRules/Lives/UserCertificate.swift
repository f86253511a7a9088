internal import Bytes
public import Registries

/// What the state needs to know of a client's certificate.
public struct UserCertificate: Hashable, Sendable {
    /// The common name; empty without one.
    public let user: UserName
    /// The first bytes of the SHA-256 of its public key; never 0. A hash of the whole certificate would not do, because its holder can
    /// change an ECDSA signature and keep it valid.
    public let key: UInt64
    /// The first bytes of the SHA-256 of the subject's `serialNumber`, which a renewal keeps; 0 without one.
    public let holder: UInt64
    public let validity: CertificateValidity

    public init(of user: UserName, keyHash: [UInt8], subjectSerial: String = "", _ validity: CertificateValidity) {
        func number(_ hash: [UInt8]) -> UInt64 { max(hash.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }, 1) }
        (self.user, self.validity, key) = (user, validity, number(keyHash))
        holder = subjectSerial.isEmpty ? 0 : number(SHA256.of(Array(subjectSerial.utf8)).bytes)
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(user.utf8)
        for number in [key, validity.begins, validity.ends, holder] { bytes.appendVarint(number) }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        (user, key, validity) = (try reader.userName(), try reader.varint(), try CertificateValidity(&reader))
        holder = try reader.varint()
        guard key != 0 else { throw CommandReader.Malformed() }
    }
}

/// A certificate that root has accepted for a user whose name was deleted before.
struct AcceptedCertificate: Hashable, Sendable {
    let key: UInt64
    let holder: UInt64
    let begins: UInt64

    /// Whether the certificate has this key, or is a renewal. Earlier certificates of the holder are not covered: their
    /// keys may be the reason for the deletion.
    func covers(_ certificate: UserCertificate) -> Bool {
        certificate.key == key || (holder != 0 && certificate.holder == holder && certificate.validity.begins >= begins)
    }
}

/// The validity period of a certificate, in seconds since 1970.
public struct CertificateValidity: Hashable, Sendable {
    /// After the year 9999, with which the dates of certificates end.
    fileprivate static let secondsMax: UInt64 = 1 << 40

    public let begins: UInt64
    public let ends: UInt64

    public init(begins: Int64, ends: Int64) {
        self.begins = min(UInt64(clamping: begins), Self.secondsMax)
        self.ends = min(UInt64(clamping: ends), Self.secondsMax)
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        (begins, ends) = (try reader.unixSeconds(), try reader.unixSeconds())
    }
}

extension CommandReader {
    mutating func unixSeconds() throws(Malformed) -> UInt64 {
        let seconds = try varint()
        guard seconds <= CertificateValidity.secondsMax else { throw Malformed() }
        return seconds
    }
}
