internal import Arguments
public import Credentials

/// The tokens that users get when they log in with their password: `--auth-token` and its options.
public enum TokenSettings: Hashable, Sendable {
    /// A random text that all members know from the log. It expires this many seconds after its last use.
    case simple(seconds: Int)
    /// A JSON Web Token, signed (HS256) with the key in this file. It expires this many seconds after it was issued.
    case sealed(keyFile: String, seconds: Int)
    /// The same with another algorithm.
    case signed(Signing)

    public struct Signing: Hashable, Sendable {
        public var algorithm: JSONWebToken.Algorithm
        /// Nil for a member that only verifies tokens. Users then log in elsewhere.
        public var privateKeyFile: String?
        /// In a certificate, or alone. Only needed without the private key.
        public var publicKeyFile: String?
        public var seconds: Int
    }

    static let simpleSeconds = 300
    private static let sealedSeconds: Int64 = 300

    /// Reads the value of `--auth-token`: `simple`, or `jwt` and options, separated by commas.
    public static func read(_ text: String, simpleSeconds: Int, subject: String) throws(SettingsError) -> TokenSettings
    {
        var parts = text.split(separator: ",", omittingEmptySubsequences: false)[...]
        switch parts.popFirst() {
        case "simple":
            // etcd ignores options of simple tokens too.
            return .simple(seconds: simpleSeconds)
        case "jwt": return try jsonWebToken(parts, subject)
        default:
            throw SettingsError(subject, "must be simple, or jwt with options, not \(SettingsText.quoted(text))")
        }
    }

    private static func jsonWebToken(
        _ options: ArraySlice<Substring>, _ subject: String
    ) throws(SettingsError) -> TokenSettings {
        var (keyFile, publicFile, seconds): (String?, String?, Int64) = (nil, nil, sealedSeconds)
        var method: String?
        var seen: Set<Substring> = []
        for option in options {
            let halves = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard halves.count == 2, seen.insert(halves[0]).inserted else {
                throw SettingsError(subject, "needs options of the form name=value, each once")
            }
            switch halves[0] {
            case "sign-method": method = String(halves[1])
            case "priv-key": keyFile = halves[1].isEmpty ? nil : String(halves[1])
            case "pub-key": publicFile = halves[1].isEmpty ? nil : String(halves[1])
            case "ttl" where DurationText.nanoseconds(String(halves[1])) == 0: break
            case "ttl":
                guard let nanoseconds = DurationText.nanoseconds(String(halves[1])),
                    SettingsLimits.tokenSeconds.contains(nanoseconds / 1_000_000_000)
                else { throw SettingsError(subject, "ttl must be a duration from 1s to 8760h") }
                seconds = nanoseconds / 1_000_000_000
            default:
                throw SettingsError(
                    subject,
                    "supports only the options sign-method, priv-key, pub-key and ttl, not \(SettingsText.quoted(halves[0]))"
                )
            }
        }
        guard let algorithm = method.flatMap(JSONWebToken.Algorithm.init) else {
            let known = JSONWebToken.Algorithm.allCases.map(\.rawValue).joined(separator: ", ")
            throw SettingsError(subject, "sign-method must be one of \(known)")
        }
        guard keyFile != nil || publicFile != nil && !algorithm.isSecret else {
            throw SettingsError(subject, "priv-key must name the file with the key, which all members share")
        }
        if algorithm == .hs256, let keyFile { return .sealed(keyFile: keyFile, seconds: Int(seconds)) }
        return .signed(
            Signing(
                algorithm: algorithm, privateKeyFile: keyFile, publicKeyFile: algorithm.isSecret ? nil : publicFile,
                seconds: Int(seconds)))
    }
}
