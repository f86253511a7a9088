internal import LinuxSystem

/// The replacement of all CAs of a directory, in three steps. At each step, old and new folders accept each other.
///
///     1: the old CA issues, both are trusted ─► 2: the new CA issues, both are trusted ─► 3: only the new CA is trusted
///
/// Until the last step is complete, the new CAs are in a folder of their own, and one file there decides. So a run may end at any moment.
struct CAReplacement {
    static let lastStep = 3
    private static let folderName = "replacement"

    private let home: String
    /// 0 if none is under way.
    let step: Int

    var folder: String { "\(home)/\(Self.folderName)" }

    /// - Parameter home: the folder `authority`.
    init(in home: String) throws {
        self.home = home
        let file = SetupFile("\(home)/\(Self.folderName)", "step")
        guard try file.exists else {
            step = 0
            return
        }
        guard let step = Int(try file.read().dropLast()), (1...Self.lastStep).contains(step) else {
            throw SetupError("\(file.path) is damaged. Put the safe copy of the directory back")
        }
        self.step = step
    }

    /// Takes the next step, or repeats the last one. Each first step makes new CAs, because those of an earlier one may have leaked.
    func advance(to next: Int, _ authorities: [Authority], token: String) throws {
        guard next == step + 1 || next == step else {
            throw SetupError(unchanged: "the next step is `--replace-ca \(step % Self.lastStep + 1)`.")
        }
        if step == 1, next == 1 { try Directory.open(folder).remove("step") }
        for authority in authorities where next == 1 {
            try Authority.create(authority.name, of: token, in: folder)
            let own = try SetupFile(home, "\(authority.name).crt").blocks("CERTIFICATE").prefix(1)
            try SetupFile(folder, "former-\(authority.name).crt").write(own.joined())
        }
        try SetupFile(folder, "step").write("\(next)\n")
    }

    /// The CA file at this step, with the issuer first, and the key of the issuer. Nil if this CA is not being replaced.
    func files(of name: String) throws -> (certificates: String, key: SetupFile, other: String?)? {
        guard step > 0, let new = try SetupFile(folder, "\(name).crt").blocks("CERTIFICATE").first else { return nil }
        let former = try SetupFile(folder, "former-\(name).crt").read()
        let further = try SetupFile(home, "\(name).crt").blocks("CERTIFICATE").filter { $0 != new && $0 != former }
        let own = step == 1 ? [former, new] : step == 2 ? [new, former] : [new]
        return ((own + further).joined(), SetupFile(step == 1 ? home : folder, "\(name).key"), step == 2 ? former : nil)
    }

    /// After the last step, puts the new CAs in the place of the old ones.
    func finish(_ authorities: [Authority]) throws {
        guard step == Self.lastStep else { return }
        for authority in authorities { try authority.store() }
        let directory = try Directory.open(folder)
        for name in try ["step"] + SetupFile.names(in: folder).filter({ $0 != "step" }) { try directory.remove(name) }
        try Directory.open(home).removeDirectory(Self.folderName)
    }
}
