internal import Age
internal import BackupArchive
internal import LinuxSystem
internal import Simulation
internal import WholeSimulation
internal import Workloads

extension RunOptions {
    /// The private key of the scheduled backups; nil if they are plain.
    var backupIdentity: AgeIdentity? { has(.encryptedBackups) ? try? Self.keyOfMembers() : nil }

    static func keyOfMembers() throws -> AgeIdentity { try AgeIdentity(secret: [UInt8](repeating: 7, count: 32)) }
}

extension Operator {
    /// D3: no file of a backup directory has plain text, not even one that a crash has left unfinished.
    func checkEncryption() throws {
        for folder in world.memberNames.flatMap({ (try? ArchiveFolder.all(at: "/\($0)/backups")) ?? [] }) {
            for item in try Directory.open(folder.path).items() where item.kind == .file {
                let path = "\(folder.path)/\(item.name)"
                // Both file formats begin with `HOLDFAST`, and a workload's keys with `journal/`.
                let start = try File.open(path, .read).read(8 << 10, at: 0)
                for word in ["HOLDFAST", "journal/"] where start.firstRange(of: Array(word.utf8)) != nil {
                    run.violate(.backupsAreEncrypted, "\(path) contains \(word)")
                }
            }
        }
    }
}
