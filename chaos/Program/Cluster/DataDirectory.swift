internal import Glibc
internal import LinuxSystem
internal import ChaosCore

/// Reads a member's data directory, and damages it while the member is stopped.
struct DataDirectory: ~Copyable {
    /// Larger than any segment.
    private static let fileBytesMax = 1 << 30

    /// The file with which a member marks its directory after other members have rejected it as an old copy.
    private static let outdatedMark = "outdated"

    private let directory: Directory

    init(_ path: String) throws(SystemError) { directory = try Directory.open(Self.files(in: path)) }

    /// The folder with a member's files. Earlier releases have them in the data directory itself.
    static func files(in path: String) -> String { (try? Directory.open("\(path)/member").path) ?? path }

    borrowing func contents() throws(SystemError) -> DirectoryContents {
        let names = try directory.items().map(\.name)
        var heads: [[UInt8]] = []
        for name in DirectoryContents.lastSegments(names) {
            heads.append(try directory.open(name, .read).read(DirectoryContents.headBytes, at: 0))
        }
        return DirectoryContents(names, heads: heads)
    }

    borrowing func read(_ name: String) throws(SystemError) -> [UInt8] {
        let file = try directory.open(name, .read)
        return try file.read(min(try file.size(), Self.fileBytesMax), at: 0)
    }

    /// - Parameter copy: the earlier contents, if the damage replaces a file with them.
    borrowing func suffer(_ damage: FileDamage, copy: [UInt8] = []) throws(SystemError) {
        switch damage {
        case .flipped(let name, let offset, let bit):
            let file = try directory.open(name, .readWrite)
            let byte = try file.read(1, at: offset)
            try file.write(byte.map { $0 ^ (1 << bit) }, at: offset)
        case .cut(let name, let to, _): try directory.open(name, .readWrite).truncate(to: to)
        case .removed(let name): try directory.remove(name)
        case .zeroed(let name, let offset, let count):
            try directory.open(name, .readWrite).write([UInt8](repeating: 0, count: count), at: offset)
        case .aged(let name): try replace(name, with: copy)
        case .emptied: for item in try directory.items() { try directory.removeTree(item) }
        }
    }

    /// Restores the original file after the member has failed to start.
    borrowing func restore(_ name: String, _ bytes: [UInt8]) throws(SystemError) {
        try replace(name, with: bytes)
        for item in try directory.items() where item.name == Self.outdatedMark { try directory.remove(item.name) }
    }

    /// Copies all files to a new directory.
    borrowing func copy(to path: String) throws(SystemError) {
        let copy = try Directory.create(directory.path.hasSuffix("/member") ? "\(path)/member" : path)
        for item in try directory.items() where item.kind == .file {
            try Self.copy(try directory.open(item.name, .read), to: try copy.open(item.name, .create))
        }
    }

    /// Restores files from an earlier copy. With nil it restores all files and removes the others.
    borrowing func takeBack(_ names: [String]?, from path: String) throws(SystemError) {
        let copy = try Directory.open(Self.files(in: path))
        if names == nil { try suffer(.emptied(names: 0)) }
        for item in try copy.items() where names?.contains(item.name) != false {
            try Self.copy(try copy.open(item.name, .read), to: try directory.open(item.name, .create))
        }
    }

    /// Copies in chunks, because segments are allocated at full length from the start.
    private static func copy(_ file: borrowing File, to target: borrowing File) throws(SystemError) {
        let size = try file.size()
        try target.truncate(to: 0)
        try target.truncate(to: size)
        var offset = 0
        while offset < size {
            let bytes = try file.read(min(pieceBytes, size - offset), at: offset)
            guard !bytes.isEmpty else { return }
            // Unwritten ranges read as zeros.
            if !isZero(bytes) { try target.write(bytes, at: offset) }
            offset += bytes.count
        }
    }

    /// Compares each byte with the next one.
    private static func isZero(_ bytes: [UInt8]) -> Bool {
        bytes.withUnsafeBytes { buffer in
            guard let start = buffer.baseAddress, buffer[0] == 0 else { return buffer.isEmpty }
            return memcmp(start, start + 1, buffer.count - 1) == 0
        }
    }

    private static let pieceBytes = 1 << 20

    private borrowing func replace(_ name: String, with bytes: [UInt8]) throws(SystemError) {
        let file = try directory.open(name, .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
    }
}
