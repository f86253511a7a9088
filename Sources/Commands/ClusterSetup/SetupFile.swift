internal import LinuxSystem
internal import TLS

/// A file that only its owner can read, in a folder that is made with it.
struct SetupFile {
    private let folder: String
    let name: String

    init(_ folder: String, _ name: String) { (self.folder, self.name) = (folder, name) }

    var path: String { "\(folder)/\(name)" }
    var exists: Bool { (try? FileStamp(of: path)) != nil }

    /// None if the file is missing or damaged.
    var certificates: [CertificateFields] {
        (try? CertificateFields.all(in: CredentialText(path, .certificates))) ?? []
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

    static func folders(in folder: String) throws(SystemError) -> [String] {
        try names(in: folder).filter { SetupFile("\(folder)/\($0)", ".").exists }
    }

    static func certificates(in folder: String) throws(SystemError) -> [CertificateFields] {
        try names(in: folder).flatMap { SetupFile(folder, $0).certificates }
    }

    func write(_ text: String) throws {
        try Directory.create(folder).replace(name, with: Array(text.utf8), by: ".\(name).new", isDurable: true)
    }

    func read() throws -> String {
        String(decoding: CredentialText.cleaned(try File.contents(of: path, bytesMax: 1 << 20) ?? []), as: UTF8.self)
    }
}
