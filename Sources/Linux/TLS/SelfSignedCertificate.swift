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

    /// Creates both files unless they exist.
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
    func make() throws(TLSError) {
        var request = CertificateRequest("etcd", .server, hosts: hosts)
        request.field = "O"
        let key = try CertificateRequest.newKey()
        let certificate = try request.signed(for: key, seconds: Int64(years) * Self.secondsPerYear, by: nil)
        do throws(SystemError) {
            let directory = try Directory.open(folder)
            // Removes both old files first: after an interruption, the next start finds at most one file and creates both again.
            for name in [Self.certificateName, Self.keyName] { try? directory.remove(name) }
            for (name, text) in [(Self.keyName, key), (Self.certificateName, certificate)] {
                try directory.replace(name, with: Array(text.utf8), by: "\(name).new", isDurable: true)
            }
        } catch {
            throw TLSError("\(error)")
        }
    }
}
