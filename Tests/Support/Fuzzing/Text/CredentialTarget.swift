internal import TLS
internal import TLSTestKit

/// Files with certificates, keys and revocation lists. OpenSSL takes part if the system has it.
enum CredentialTarget {
    static let target = FuzzTarget(
        "certificate-files", "PEM and DER files: certificates, keys, revocation lists",
        dictionary: [
            "-----BEGIN ", "-----END ", "CERTIFICATE-----\n", "PRIVATE KEY-----\n", "PUBLIC KEY-----\n",
            "X509 CRL-----\n", "\u{FEFF}", "\r\n", encryptionHeader,
        ], seeds: seeds, check: check)

    /// OpenSSL takes the vertical tab for the empty line that ends the header. It must not prompt for a passphrase then.
    private static let encryptionHeader =
        "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00112233445566778899AABBCCDDEEFF\n\u{0B}\n"

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        for content in CredentialText.Content.allCases {
            let text: CredentialText
            do throws(TLSError) {
                text = try CredentialText(input, path: "a.pem", content)
            } catch {
                try require(error.description.hasPrefix("a.pem "), "an error names the file")
                try requirePlainText(error.description)
                continue
            }
            let bytesMax = (input.first ?? 0 >= 0xFE ? input.count * 3 / 2 : input.count) + 1
            try require(text.bytes.count <= bytesMax, "cleaning adds at most the end of the last line to the text")
            _ = text.loads(as: content)
            guard input.allSatisfy({ (1..<0x80).contains($0) }) else { continue }
            for variant in variants(of: input) {
                let again = try? CredentialText(variant, path: "a.pem", content)
                try require(again?.bytes == text.bytes, "encoding, line ends and indentation make no difference")
            }
        }
    }

    /// An ASCII file as editors and shells save it.
    private static func variants(of text: [UInt8]) -> [[UInt8]] {
        let (little, big): ([UInt8], [UInt8]) = (text.flatMap { [$0, 0] }, text.flatMap { [0, $0] })
        let indented: [UInt8] = text.flatMap { $0 == 10 ? Array(" \r\n\t".utf8) : [$0] }
        return [[0xEF, 0xBB, 0xBF] + text, [0xFF, 0xFE] + little, [0xFE, 0xFF] + big, indented]
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let (certificate, key) = (TestCertificate.member.text, TestCertificate.member.keyText)
        let files = [
            certificate, key, [certificate, TestCertificate.authority.text, key].joined(separator: "\n"),
            certificate.replacing(
                "CERTIFICATE-----\n", with: "CERTIFICATE-----\n" + encryptionHeader, maxReplacements: 1),
            TestCertificate.revocations,
        ]
        return files.map { Array($0.utf8) } + [[0x30, 0x81, 0x03, 0x02, 0x01, 0x01]]
    }
}
