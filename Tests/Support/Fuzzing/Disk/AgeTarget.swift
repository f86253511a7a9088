internal import Age
internal import Bytes

/// Encrypted files, and their keys.
enum AgeTarget {
    static let target = FuzzTarget(
        "age", "encrypted files, and their keys", dictionary: ["-> X25519 ", "-> scrypt ", "--- ", "\n", "age1"],
        seeds: seeds, check: check)

    /// Empty without OpenSSL.
    private static let keys = (try? [AgeIdentity(secret: [UInt8](repeating: 0x42, count: 32))]) ?? []
    /// The word `plain`, encrypted to that key.
    private static let file =
        "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBvei83Qm1sMzZrdVNjN1lSd0JpMXRBVFZONWc0STF3R0ppNkc0WFdCQTBJCk40VXQrWVk0dGZZWmJScXIzNlpFZFpPWmZFdXBteGI4TE5hOGoweTRlQ2cKLS0tIHRzZlhLcmExV3VpZ2d2YmUwbitpcUZWMW8xcGQzZEJTZUFnbStoL0lIdUUK4INpxjPzw0SJUXIcmygrzUzEUJ9+Hr/BTHC6KjhnteHH8YuXhA=="

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        _ = try? AgeIdentity.list(input)
        _ = try? AgeRecipient.list(String(decoding: input, as: UTF8.self))
        let reader = try? AgeReader("a.age", size: input.count, identities: keys) {
            Array(input.dropFirst($1).prefix($0))
        }
        guard let contents = try? reader?.read(input.count, at: 0) else { return }
        try require(
            contents == (AgeReader.isEncrypted(input) ? Array("plain".utf8) : input), "no change gives other contents")
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let texts: [String] = keys.flatMap { [$0.fileText, $0.recipient.description] }
        return [Base64.standard.decode(Array(file.utf8)) ?? []] + texts.map { Array($0.utf8) }
    }
}
