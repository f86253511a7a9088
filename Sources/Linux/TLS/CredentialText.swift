internal import LinuxSystem

/// Reads a PEM file with certificates, a key or revocation lists for OpenSSL, and reports what is wrong with it.
///
/// People copy these files through mail, editors and YAML. So it ignores spaces and carriage returns around lines.
package struct CredentialText {
    package enum Content: CaseIterable {
        case certificates
        case key
        /// As part of a certificate, or on its own.
        case publicKey
        /// The only kind that may be binary (DER), because CAs publish it in this format.
        case revocations
    }

    let path: String
    package let bytes: [UInt8]

    /// The system's CA bundle has about 256 KiB.
    package static let bytesMax = 16 << 20

    package init(_ path: String, _ content: Content) throws(TLSError) {
        let read: [UInt8]?
        do throws(SystemError) {
            read = try File.contents(of: path, bytesMax: Self.bytesMax)
        } catch {
            throw TLSError("\(error)")
        }
        guard let read else { throw TLSError("\(path) is longer than \(Self.bytesMax >> 20) MiB") }
        try self.init(read, path: path, content)
    }

    /// - Parameter path: names the file in errors.
    package init(_ read: [UInt8], path: String, _ content: Content) throws(TLSError) {
        self.path = path
        if case .revocations = content, Self.isBinary(read) {
            bytes = read
            return
        }
        bytes = Self.cleaned(read)
        if let problem = problem(content, read) { throw TLSError("\(path) \(problem)") }
    }

    var hasRevocations: Bool { contains("X509 CRL-----") }

    /// Begins a line of a CA file that has a revocation list in base64. etcd's clients skip such a line, and would
    /// reject the file if the list were in PEM.
    private static let revocationsMark = "holdfast-crl: "

    /// That line for a revocation list in PEM.
    package static func line(ofRevocations list: String) -> String {
        revocationsMark + list.split(separator: "\n").filter { !$0.hasPrefix("-----") }.joined() + "\n"
    }

    /// The revocation lists of such lines, in PEM.
    var revocationsOfLines: [UInt8] {
        guard contains("holdfast-crl: ") else { return [] }
        var lists: [UInt8] = []
        for line in bytes.split(separator: 10) where line.starts(with: Self.revocationsMark.utf8) {
            lists += "-----BEGIN X509 CRL-----\n".utf8
            for start in stride(from: line.startIndex + Self.revocationsMark.utf8.count, to: line.endIndex, by: 64) {
                lists += line[start...].prefix(64)
                lists.append(10)
            }
            lists += "-----END X509 CRL-----\n".utf8
        }
        return lists
    }

    private static func isBinary(_ bytes: [UInt8]) -> Bool {
        bytes.first == 0x30 && bytes.dropFirst().first ?? 0 >= 0x80
    }

    /// The lines that are not empty, each with a line feed.
    package static func cleaned(_ bytes: [UInt8]) -> [UInt8] {
        // Comments may have any encoding. This fails only if the C library lacks UTF-16, and the caller then finds no PEM.
        let text = (try? FileText.utf8(bytes, dropsInvalid: true)) ?? bytes
        var cleaned: [UInt8] = []
        cleaned.reserveCapacity(text.count + 1)
        for line in text.split(whereSeparator: { $0 == 10 || $0 == 13 }) {
            guard let first = line.firstIndex(where: { !isBlank($0) }),
                let last = line.lastIndex(where: { !isBlank($0) })
            else { continue }
            cleaned += line[first...last]
            cleaned.append(10)
            // Empty lines are dropped too. Only the header of an encrypted key needs one, and such a key is rejected.
        }
        return cleaned
    }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

    /// Returns what is wrong with the file, as the end of a sentence that starts with its path; nil if it is usable.
    private func problem(_ content: Content, _ read: [UInt8]) -> String? {
        if bytes.isEmpty { return "is empty" }
        let hasCertificate = contains("CERTIFICATE-----")
        let hasKey = contains("PRIVATE KEY-----")
        switch content {
        case .certificates where hasCertificate: return nil
        case .key where contains("-----BEGIN ENCRYPTED PRIVATE KEY-----") || contains("Proc-Type: 4,ENCRYPTED"):
            return "is protected by a passphrase, which is not supported. Remove the passphrase with: "
                + "openssl pkey -in \(ShellWord.quoted(path)) -out \(ShellWord.quoted(path + ".plain"))"
        case .key where hasKey: return nil
        case .publicKey where hasCertificate || contains("PUBLIC KEY-----"): return nil
        case .revocations where hasRevocations: return nil
        case .certificates, .key, .publicKey, .revocations: break
        }
        if Self.isBinary(read) {
            let command =
                if case .key = content { "openssl pkey" } else { "openssl x509" }
            return "is binary (DER), not text (PEM). Convert it with: "
                + "\(command) -inform der -in \(ShellWord.quoted(path)) -out \(ShellWord.quoted(path + ".pem"))"
        }
        return switch content {
        case .certificates: hasKey ? "holds a private key and no certificate" : "holds no certificate in PEM"
        case .key: hasCertificate ? "holds a certificate and no private key" : "holds no private key in PEM"
        case .publicKey: "holds no public key and no certificate in PEM"
        case .revocations: "holds no list of revoked certificates (X509 CRL)"
        }
    }

    private func contains(_ text: StaticString) -> Bool {
        text.withUTF8Buffer { wanted in
            guard let first = wanted.first else { return true }
            return bytes.withUnsafeBufferPointer { bytes in
                var place = 0
                while place + wanted.count <= bytes.count {
                    if bytes[place] == first, bytes[place..<(place + wanted.count)].elementsEqual(wanted) {
                        return true
                    }
                    place += 1
                }
                return false
            }
        }
    }
}
