internal import LinuxSystem
internal import TLS

/// A CA with its private key.
struct Authority {
    private static let days: Int64 = 20 * 365

    private let name: String
    private let home: String
    /// The file may go on with further CAs that members are to trust, as during a change of the CA.
    private let certificates: String
    private let key: String
    let ends: Int64
    private let keyHashes: [[UInt8]]

    var keyHash: [UInt8] { keyHashes[0] }

    static func create(_ name: String, of token: String, in folder: String) throws {
        let key = try CertificateRequest.newKey()
        let request = CertificateRequest("\(token) \(name)", .authority)
        try SetupFile(folder, "\(name).key").write(key)
        try SetupFile(folder, "\(name).crt").write(request.signed(for: key, seconds: days * 86_400, by: nil))
    }

    init(_ name: String, in folder: String) throws {
        (self.name, home) = (name, folder)
        do throws(TLSError) {
            let file = try CredentialText("\(folder)/\(name).crt", .certificates)
            (certificates, key) = (file.text, try CredentialText("\(folder)/\(name).key", .key).text)
            let all = try CertificateFields.all(in: file)
            (ends, keyHashes) = (all[0].ends, all.map(\.keyHash))
            // This fails if key and certificate do not match.
            _ = try CertificateRequest("a test", .client).signed(for: key, seconds: 0, by: (certificates, key))
        } catch {
            throw SetupError("\(folder)/\(name).crt and its key cannot be used, and a CA is never replaced: \(error)")
        }
        guard !certificates.contains("PRIVATE KEY"), !certificates.contains("SECRET-KEY") else {
            throw SetupError(
                "\(folder)/\(name).crt has a private key, and is copied to other machines. Remove the key from it")
        }
        guard ends > SetupTime.now else { throw SetupError("\(folder)/\(name).crt expired on \(SetupTime.day(ends))") }
    }

    /// Writes `FILE.crt`, `FILE.key` and the CA's certificate. The key is always new: the old one may have leaked, or be a copy of another's.
    func issue(_ request: CertificateRequest, as file: String, in folder: String, until end: Int64) throws {
        let own = try CertificateRequest.newKey()
        let certificate = try request.signed(for: own, seconds: end - SetupTime.now, by: (certificates, key))
        try SetupFile(folder, "\(name).crt").write(certificates)
        // A revocation list needs each certificate that is still valid.
        let owner = folder.dropFirst(home.count - "authority".count)
        try SetupFile("\(home)/issued/\(owner)", "\(file)-\(Clocks.realtime() / 1_000_000).crt").write(certificate)
        // A full disk must not leave a key beside another's certificate.
        let pair = [("\(file).key", own), ("\(file).crt", certificate)]
        for (name, text) in pair { try SetupFile(folder, ".\(name).next").write(text) }
        let directory = try Directory.open(folder)
        for (name, _) in pair { try directory.rename(".\(name).next", to: name) }
        try directory.flush()
    }

    /// Throws if issuing into this folder would erase a CA that the operator has added there.
    func checkCopy(in folder: String) throws {
        let path = "\(folder)/\(name).crt"
        let copy = (try? CertificateFields.all(in: CredentialText(path, .certificates))) ?? []
        guard let added = copy.first(where: { !keyHashes.contains($0.keyHash) }) else { return }
        throw SetupError(
            "\(path) has a CA that authority/\(name).crt lacks: \(added.subject). Append it there to keep it, or delete the copy. Nothing was changed"
        )
    }
}

extension CredentialText {
    fileprivate var text: String { String(decoding: bytes, as: UTF8.self) }
}
