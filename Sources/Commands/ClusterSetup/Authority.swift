internal import LinuxSystem
internal import TLS

/// A CA with its private key.
struct Authority {
    private static let days: Int64 = 20 * 365

    let name: String
    private let home: String
    /// The file may go on with further CAs that members are to trust, as during a change of the CA.
    private let certificates: String
    private let key: String
    /// The CA that this one is replacing, while it is still trusted.
    private let former: (certificate: String, key: String)?
    private let trusted: [CertificateFields]
    /// All CAs that were ever in the file.
    private let distributed: [CertificateFields]
    /// Whether the key has changed since the last `setup`.
    let isReplaced: Bool
    /// Whether the folders trust a CA that the file no longer has.
    let hasDroppedCA: Bool

    var ends: Int64 { trusted[0].ends }
    /// The key hashes of the CAs whose private keys the directory has.
    var keyHashes: [[UInt8]] { trusted.prefix(former == nil ? 1 : 2).map(\.keyHash) }
    private var revocations: SetupFile { SetupFile(home, "\(name).crl") }

    static func create(_ name: String, of token: String, in folder: String) throws {
        let key = try CertificateRequest.newKey()
        let request = CertificateRequest("\(token) \(name)", .authority)
        try SetupFile(folder, "\(name).key").write(key)
        try SetupFile(folder, "\(name).crt").write(request.signed(for: key, seconds: days * 86_400, by: nil))
    }

    init(_ name: String, in folder: String) throws {
        (self.name, home) = (name, folder)
        let (path, ownKey) = ("\(folder)/\(name).crt", SetupFile(folder, "\(name).key"))
        let replaced = try CAReplacement(in: folder).files(of: name)
        former = try replaced?.other.map { ($0, try ownKey.read()) }
        do throws(TLSError) {
            var file = try CredentialText(path, .certificates)
            if let replaced { file = try CredentialText(Array(replaced.certificates.utf8), path: path, .certificates) }
            (certificates, key) = (file.text, try CredentialText((replaced?.key ?? ownKey).path, .key).text)
            trusted = try CertificateFields.all(in: file)
            // Members must be able to load the file.
            var options = TLSOptions(.client)
            options.trustedCAFile = path
            _ = try TLSContext(options)
            // This fails if key and certificate do not match.
            _ = try CertificateRequest("a test", .client).signed(for: key, seconds: 0, by: (certificates, key))
        } catch {
            throw SetupError(
                "\(folder)/\(name).crt and its key cannot be used, and a CA is never replaced unasked: \(error)")
        }
        let records = "\(folder)/issued/\(name)"
        let versions = try SetupFile.names(in: records).map { try SetupFile(records, $0).certificates }
        distributed = versions.flatMap(\.self)
        let (earlier, own) = (versions.compactMap(\.first?.keyHash), trusted[0].keyHash)
        isReplaced = earlier.last.map { $0 != own } ?? false
        hasDroppedCA = !Set(versions.last?.map(\.keyHash) ?? []).isSubset(of: trusted.map(\.keyHash))
        guard !isReplaced || !earlier.contains(own) else {
            throw SetupError(
                unchanged: "\(folder)/\(name).crt is a CA that was replaced. Put the newest one back, with its key.")
        }
        guard !certificates.contains("PRIVATE KEY"), !certificates.contains("SECRET-KEY") else {
            throw SetupError(
                "\(folder)/\(name).crt has a private key, and is copied to other machines. Remove the key from it")
        }
        guard ends > SetupTime.now else { throw SetupError("\(folder)/\(name).crt expired on \(SetupTime.day(ends))") }
    }

    func isIssuer(of certificate: CertificateFields) -> Bool { certificate.issuer == trusted[0].subject }

    func replacesIssuer(of certificate: CertificateFields) -> Bool {
        isReplaced && certificate.issued <= trusted[0].begins + CertificateFields.backdatedSecondsMax
    }

    /// Whether members that have this file accept the certificate, by its issuer's name and its dates.
    func accepts(_ certificate: CertificateFields) -> Bool {
        certificate.ends > SetupTime.now && trusted.contains { $0.subject == certificate.issuer }
    }

    /// Keeps a copy in `issued`. The names sort in the order of the calls, whatever the clock says.
    func record(_ certificate: String, as file: String, of owner: some StringProtocol) throws {
        let folder = "\(home)/issued/\(owner)"
        let last = try SetupFile.names(in: folder).compactMap { UInt64($0.filter(\.isNumber).prefix(13)) }.max()
        let number = max(UInt64(SetupTime.now) * 1_000, (last ?? 0) + 1)
        try SetupFile(folder, "\(file)-\(number).crt").write(certificate)
    }

    /// Records the CAs that the folders now have. One that is taken out of the file later is taken out on purpose.
    func recordTrusted() throws { try record(certificates, as: name, of: name) }

    func store() throws {
        try SetupFile(home, "\(name).crt").write(certificates)
        try SetupFile(home, "\(name).key").write(key)
    }

    /// Members and clients read the revocation lists with the CAs, so they need no further setting.
    func writeTrusted(in folder: String, forMember: Bool) throws {
        let lists = try revocations.blocks("X509 CRL").map { forMember ? $0 : CredentialText.line(ofRevocations: $0) }
        try SetupFile(folder, "\(name).crt").write(certificates + lists.joined())
    }

    /// Adds a list that revokes those of these certificates that this CA has issued, and that have not expired.
    func revoke(_ files: [SetupFile]) throws {
        var lists = try revocations.blocks("X509 CRL")
        for (place, issuer) in ([(certificates, key)] + (former.map { [$0] } ?? [])).enumerated() {
            let own = try files.filter { file in
                try file.certificates.first.map { accepts($0) && $0.issuer == trusted[place].subject } ?? false
            }
            guard !own.isEmpty else { continue }
            lists.append(try CertificateRequest.revocationList(of: own.map { try $0.read() }, by: issuer))
            try revocations.write(lists.joined())
        }
    }

    /// A member's folder may be newer than `authority`.
    func keepRevocations(of folder: String) throws {
        let known = try revocations.blocks("X509 CRL")
        let others = try SetupFile(folder, "\(name).crt").blocks("X509 CRL").filter { !known.contains($0) }
        if !others.isEmpty { try revocations.write((known + others).joined()) }
    }

    /// Writes `FILE.crt`, `FILE.key` and the CA's certificate. The key is always new: the old one may have leaked, or be a copy of another's.
    func issue(_ request: CertificateRequest, as file: String, in folder: String, days: Int64) throws {
        let own = try CertificateRequest.newKey()
        let seconds = min(days * 86_400, ends - SetupTime.now)
        let certificate = try request.signed(for: own, seconds: seconds, by: (certificates, key))
        try writeTrusted(in: folder, forMember: file != "user")
        // A revocation list needs each certificate that is still valid.
        try record(certificate, as: file, of: folder.dropFirst(home.count - "authority".count))
        // A full disk must not leave a key beside another's certificate.
        let pair = [("\(file).key", own), ("\(file).crt", certificate)]
        for (name, text) in pair { try SetupFile(folder, ".\(name).next").write(text) }
        let directory = try Directory.open(folder)
        for (name, _) in pair { try directory.rename(".\(name).next", to: name) }
        try directory.flush()
    }

    /// Throws if a folder that is newer than `authority` trusts other further CAs. One may have been dropped after a leak.
    func checkNewerCopy(in folder: String) throws {
        let file = SetupFile(folder, "\(name).crt")
        let (theirs, ours) = (Set(try file.certificates.dropFirst()), Set(trusted.dropFirst()))
        guard let other = theirs.symmetricDifference(ours).min(by: { $0.subject < $1.subject }) else { return }
        let (state, action) = ours.contains(other) ? ("no longer trusts", "Remove it from") : ("trusts", "Append it to")
        throw SetupError(
            unchanged:
                "\(file.path) is newer than authority, and \(state) the CA \(other.subject). \(action) authority/\(name).crt."
        )
    }

    /// Throws if issuing into this folder would erase a CA that the operator has added there.
    func checkCopy(in folder: String) throws {
        let (file, known) = (SetupFile(folder, "\(name).crt"), (trusted + distributed).map(\.keyHash))
        guard let added = try file.certificates.first(where: { !known.contains($0.keyHash) }) else { return }
        throw SetupError(
            unchanged:
                "\(file.path) has a CA that authority has never had: \(added.subject). Delete the file to drop that CA. Append the CA to authority/\(name).crt only if it may issue every certificate of this cluster."
        )
    }
}

extension CredentialText {
    fileprivate var text: String { String(decoding: bytes, as: UTF8.self) }
}
