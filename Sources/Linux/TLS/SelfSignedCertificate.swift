internal import COpenSSL
internal import LinuxSystem

/// A certificate that a server signs itself and stores in a directory, with the same file names as etcd: `cert.pem` and `key.pem`.
///
/// No CA has signed it. Clients use the file as their trusted CA, or do not verify the server.
public struct SelfSignedCertificate: Hashable, Sendable {
    /// The directory of both files.
    public var folder: String
    /// The host names and IP addresses in the certificate. Used only when it is created.
    public var hosts: [String]
    public var years: Int

    public init(folder: String, hosts: [String], years: Int) {
        self.folder = folder
        self.hosts = hosts
        self.years = years
    }

    var certificateFile: String { "\(folder)/\(Self.certificateName)" }
    var keyFile: String { "\(folder)/\(Self.keyName)" }

    private static let certificateName = "cert.pem"
    private static let keyName = "key.pem"
    static let secondsPerYear: Int64 = 365 * 86_400
    /// Large enough for a certificate with all host names that the configuration allows.
    private static let textBytesMax = 64 << 10

    /// Creates both files unless they exist.
    @_optimize(none)
    func makeIfMissing() throws(TLSError) {
        do throws(SystemError) {
            let directory = try Directory.create(folder)
            let names = try directory.items().map(\.name)
            guard !names.contains(Self.certificateName) || !names.contains(Self.keyName) else { return }
        } catch {
            throw TLSError("\(error)")
        }
        try make()
    }

    /// Creates both files and replaces existing ones.
    @_optimize(none)
    func make() throws(TLSError) {
        var certificate = [CChar](repeating: 0, count: Self.textBytesMax)
        var key = certificate
        let names = hosts.map { $0.isNumericAddress ? "IP:\($0)" : "DNS:\($0.withoutLastDot)" }.joined(separator: ",")
        // Serial numbers must be positive.
        let serial = SystemRandom.seed() >> 1 | 1
        guard
            copenssl_self_signed(
                "etcd", names, serial, Int64(years) * Self.secondsPerYear, &certificate, certificate.count, &key,
                key.count) == 1
        else { throw TLSError("cannot make a certificate for \(names): \(TLSError.last())") }
        do throws(SystemError) {
            let directory = try Directory.open(folder)
            // Removes both old files first: after an interruption, the next start finds at most one file and creates both again.
            for name in [Self.certificateName, Self.keyName] { try? directory.remove(name) }
            for (name, text) in [(Self.keyName, key), (Self.certificateName, certificate)] {
                let file = try directory.open("\(name).new", .create)
                try file.truncate(to: 0)
                try file.write(text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), at: 0)
                try file.flush()
                try directory.rename("\(name).new", to: name)
            }
            try directory.flush()
        } catch {
            throw TLSError("\(error)")
        }
    }
}
