internal import TLS

/// A CA with its private key.
struct Authority {
    private static let days: Int64 = 20 * 365

    private let name: String
    /// The file may go on with further CAs that members are to trust, as during a change of the CA.
    private let certificates: String
    private let key: String
    let ends: Int64
    let keyHash: [UInt8]

    static func create(_ name: String, of token: String, in folder: String) throws {
        let key = try CertificateRequest.newKey()
        let request = CertificateRequest("\(token) \(name)", .authority)
        try SetupFile(folder, "\(name).key").write(key)
        try SetupFile(folder, "\(name).crt").write(request.signed(for: key, seconds: days * 86_400, by: nil))
    }

    init(_ name: String, in folder: String) throws {
        self.name = name
        do throws(TLSError) {
            let file = try CredentialText("\(folder)/\(name).crt", .certificates)
            (certificates, key) = (file.text, try CredentialText("\(folder)/\(name).key", .key).text)
            let first = try CertificateFields.all(in: file)[0]
            (ends, keyHash) = (first.ends, first.keyHash)
            // This fails if key and certificate do not match.
            _ = try CertificateRequest("a test", .client).signed(for: key, seconds: 0, by: (certificates, key))
        } catch {
            throw SetupError("\(folder)/\(name).crt and its key cannot be used, and a CA is never replaced: \(error)")
        }
        guard ends > SetupTime.now else { throw SetupError("\(folder)/\(name).crt expired on \(SetupTime.day(ends))") }
    }

    /// Writes `FILE.crt`, the CA's certificate, and `FILE.key` unless that exists.
    func issue(_ request: CertificateRequest, as file: String, in folder: String, until end: Int64) throws {
        let keyFile = SetupFile(folder, "\(file).key")
        if !keyFile.exists { try keyFile.write(CertificateRequest.newKey()) }
        let own = try CredentialText(keyFile.path, .key).text
        try SetupFile(folder, "\(name).crt").write(certificates)
        try SetupFile(folder, "\(file).crt").write(
            request.signed(for: own, seconds: end - SetupTime.now, by: (certificates, key)))
    }
}

extension CredentialText {
    fileprivate var text: String { String(decoding: bytes, as: UTF8.self) }
}
