internal import LinuxSystem
internal import TLS

/// A file that only its owner can read, in a folder that is made with it.
struct SetupFile {
    private let folder: String
    let name: String

    private static let bytesMax = 1 << 20

    init(_ folder: String, _ name: String) { (self.folder, self.name) = (folder, name) }

    var path: String { "\(folder)/\(name)" }

    /// Throws if that cannot be found out, as without permission.
    var exists: Bool {
        get throws(SystemError) {
            do throws(SystemError) { _ = try FileStamp(of: path) } catch {
                guard error.errno == .noSuchFile || error.errno == .notDirectory else { throw error }
                return false
            }
            return true
        }
    }

    /// None if the file is missing or damaged. Throws if it cannot be read.
    var certificates: [CertificateFields] {
        get throws {
            guard try exists, let bytes = try File.contents(of: path, bytesMax: Self.bytesMax) else { return [] }
            return (try? CertificateFields.all(in: CredentialText(bytes, path: path, .certificates))) ?? []
        }
    }

    /// The texts in PEM of one kind, such as `CERTIFICATE`. None if the file is missing.
    func blocks(_ kind: String) throws -> [String] {
        guard try exists else { return [] }
        let (first, last) = ("-----BEGIN \(kind)-----\n", "-----END \(kind)-----\n")
        return try read().split(separator: last).compactMap { text in
            text.firstRange(of: first).map { text[$0.lowerBound...] + last }
        }
    }

    /// In order, without hidden ones. None if the folder is missing.
    static func names(in folder: String) throws(SystemError) -> [String] {
        do throws(SystemError) {
            return try Directory.open(folder).items().map(\.name).filter { !$0.hasPrefix(".") }.sorted()
        } catch {
            guard error.errno == .noSuchFile else { throw error }
            return []
        }
    }

    static func folders(in folder: String) throws -> [String] {
        try names(in: folder).filter { try SetupFile("\(folder)/\($0)", ".").exists }
    }

    static func certificates(in folder: String) throws -> [CertificateFields] {
        try names(in: folder).flatMap { try SetupFile(folder, $0).certificates }
    }

    func write(_ text: String) throws { try replace(with: Array(text.utf8)) }

    /// Keeps blanks and empty lines, which ``read()`` does not. The result is UTF-8.
    func append(_ text: String) throws {
        guard let bytes = try File.contents(of: path, bytesMax: Self.bytesMax) else {
            throw SetupError("\(path) is too large")
        }
        try replace(with: FileText.utf8(bytes, dropsInvalid: true) + Array(text.utf8))
    }

    private func replace(with bytes: [UInt8]) throws {
        try Directory.create(folder).replace(name, with: bytes, by: ".\(name).new", isDurable: true)
    }

    func read() throws -> String {
        String(
            decoding: CredentialText.cleaned(try File.contents(of: path, bytesMax: Self.bytesMax) ?? []), as: UTF8.self)
    }
}
