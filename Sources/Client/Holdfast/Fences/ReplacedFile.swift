internal import Glibc
internal import LinuxSystem

/// A file that is replaced as a whole: after a crash it has the old contents or the new ones.
struct ReplacedFile: Sendable {
    enum Permissions {
        /// Only the owner has access. The old file's owner is kept only if it also owns the folder, because otherwise
        /// any user could get the contents by creating the file first.
        case ownerOnly
        /// The permissions, owner and group of the file that is replaced, as far as this process may set them.
        case unchanged
        /// The permissions, owner and group of the file at this path, so that one run by another user does not lock out
        /// the users of that file.
        case like(String)
    }

    let path: String
    let folder: String
    let name: String

    init(_ path: String) {
        self.path = path
        let slash = path.lastIndex(of: "/")
        folder = slash.map { String(path[...$0]) } ?? "."
        name = slash.map { String(path[path.index(after: $0)...]) } ?? path
    }

    /// Whether the path is a symbolic link. Replacing a link would leave its target unchanged.
    var isLink: Bool {
        var status = stat()
        return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK
    }

    /// - Parameter folder: the open ``folder``.
    func replace(with bytes: [UInt8], in folder: borrowing Directory, _ permissions: Permissions) throws(SystemError) {
        // The name is random, because another file or another writer of this file could be using any fixed name.
        let temporary = ".holdfast-\(String(SystemRandom.seed(), radix: 16)).tmp"
        let file = try folder.open(temporary, .createNew)
        do throws(SystemError) {
            file.withRaw { set(permissions, of: $0) }
            try file.write(bytes, at: 0)
            try file.flush()
            try folder.rename(temporary, to: name)
        } catch {
            try? folder.remove(temporary)
            throw error
        }
        try folder.flush()
    }

    /// Creates the file without contents, unless it exists.
    func create(in folder: borrowing Directory, _ permissions: Permissions) {
        try? folder.open(name, .createNew).withRaw { set(permissions, of: $0) }
    }

    private func set(_ permissions: Permissions, of raw: Int32) {
        var (status, ofFolder) = (stat(), stat())
        var mode: mode_t = 0o600
        switch permissions {
        case .ownerOnly:
            _ = fchmod(raw, mode)
            guard stat(path, &status) == 0, stat(folder, &ofFolder) == 0, status.st_uid == ofFolder.st_uid else {
                return
            }
        case .unchanged:
            guard stat(path, &status) == 0 else { return }
            mode = status.st_mode & 0o777
        case .like(let other):
            guard stat(other, &status) == 0 || stat(path, &status) == 0 else { return }
            // Grant access only to those who may write the other file. A user who may only read it must not be able to
            // lock it.
            for shift: mode_t in [0, 3] where status.st_mode >> shift & 2 != 0 { mode |= 6 << shift }
        }
        // If the file gets another group, that group must not get the old group's permissions.
        if fchown(raw, uid_t.max, status.st_gid) != 0 { mode &= ~0o070 }
        // Only root can change the owner of a file.
        _ = fchown(raw, status.st_uid, gid_t.max)
        _ = fchmod(raw, mode)
    }
}
