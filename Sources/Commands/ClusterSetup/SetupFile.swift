internal import LinuxSystem
internal import TLS

/// A file that only its owner can read, in a folder that is made with it.
struct SetupFile {
    private let folder: String
    private let name: String

    init(_ folder: String, _ name: String) { (self.folder, self.name) = (folder, name) }

    var path: String { "\(folder)/\(name)" }
    var exists: Bool { (try? FileStamp(of: path)) != nil }

    func write(_ text: String) throws {
        try Directory.create(folder).replace(name, with: Array(text.utf8), by: ".\(name).new", isDurable: true)
    }

    func read() throws -> String {
        String(decoding: CredentialText.cleaned(try File.contents(of: path, bytesMax: 1 << 20) ?? []), as: UTF8.self)
    }
}
