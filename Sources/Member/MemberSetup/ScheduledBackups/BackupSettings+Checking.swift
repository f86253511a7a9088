internal import LinuxSystem
package import ServerConfiguration

extension BackupSettings {
    /// Throws if the member could not make its backups, or could not run `--backup-command`.
    package func check() throws(StartError) {
        if let command, ProgramPath.find(command, in: [:]) == nil {
            throw StartError(
                "--backup-command: \(command) is not a file that this user can execute; correct the path or its permissions",
                code: 1)
        }
        do throws(SystemError) {
            let opened = try Directory.create(directory)
            let name = "trial-\(SystemRandom.seed()).tmp"
            _ = try opened.open(name, .createNew)
            try opened.remove(name)
        } catch {
            guard !error.isOutOfSpace else { return }
            throw StartError(
                "--backup-directory: \(error); name a directory to which this user can write, or remove the flag to start without backups",
                code: 1)
        }
    }
}
