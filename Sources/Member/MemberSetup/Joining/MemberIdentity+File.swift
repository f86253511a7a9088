internal import Bytes
package import LinuxSystem
internal import Raft
package import ServerConfiguration

/// The file of a data directory that stores the member's identity.
///
///     "HFORIGIN" · version 4 · cluster 8 · member 8 · way 1 · configuration · CRC32C of all before 4        big-endian
extension MemberIdentity {
    package static let fileName = "origin"
    private static let temporaryName = "origin.tmp"
    static let fileNames = [fileName, temporaryName]
    /// A configuration with the maximum number of members and addresses is shorter.
    private static let bytesMax = 16 << 20
    private static let magic = Array("HFORIGIN".utf8)
    private static let version: UInt32 = 1

    /// Why the file contains no valid identity.
    enum Failure: Error, Hashable {
        case damaged
        case newerFormat(UInt32)
    }

    var encoded: [UInt8] {
        var bytes = Self.magic
        bytes.appendBigEndian(Self.version)
        bytes.appendBigEndian(clusterID)
        bytes.appendBigEndian(member.rawValue)
        bytes.append(way.rawValue)
        bytes += configuration.encoded
        bytes.appendBigEndian(CRC32C.of(bytes))
        return bytes
    }

    init(decoding bytes: [UInt8]) throws(Failure) {
        let decoded = bytes.withUnsafeBytes { buffer -> Result<MemberIdentity, Failure> in
            guard buffer.count >= Self.magic.count + 8, buffer.starts(with: Self.magic) else {
                return .failure(.damaged)
            }
            let body = UnsafeRawBufferPointer(rebasing: buffer[..<(buffer.count - 4)])
            var tail = ByteCursor(UnsafeRawBufferPointer(rebasing: buffer[(buffer.count - 4)...]))
            guard tail.readBigEndian(UInt32.self) == CRC32C.of(body) else { return .failure(.damaged) }
            var cursor = ByteCursor(UnsafeRawBufferPointer(rebasing: body[Self.magic.count...]))
            guard let version = cursor.readBigEndian(UInt32.self) else { return .failure(.damaged) }
            guard version == Self.version else { return .failure(.newerFormat(version)) }
            guard let cluster = cursor.readBigEndian(UInt64.self), let member = cursor.readBigEndian(UInt64.self),
                let way = cursor.readBigEndian(UInt8.self).flatMap(Way.init(rawValue:)),
                let configuration = Configuration(from: &cursor), cursor.isAtEnd, member != 0
            else { return .failure(.damaged) }
            return .success(
                MemberIdentity(
                    clusterID: cluster, member: MemberID(member), way: way, configuration: configuration))
        }
        self = try decoded.get()
    }

    /// The identity in the directory; nil if there is none.
    ///
    /// - Parameter acceptsDamage: asked if the file is damaged. If it returns true, the result is nil instead of an error.
    package static func read(in directory: borrowing Directory, acceptsDamage: () -> Bool = { false })
        throws(StartError)
        -> MemberIdentity?
    {
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try directory.open(fileName, .read).readAll(bytesMax: bytesMax)
        } catch {
            if error.errno == .noSuchFile { return nil }
            throw StartError("--data-dir: \(error)", code: 1)
        }
        do throws(Failure) {
            return try MemberIdentity(decoding: bytes)
        } catch .newerFormat(let version) {
            throw StartError(
                "\(directory.path)/\(fileName) has format version \(version), which a newer release wrote; nothing was changed; start the newer release",
                code: 1)
        } catch {
            if acceptsDamage() { return nil }
            throw StartError(
                "\(directory.path)/\(fileName) is damaged; nothing was changed; if this member was in the cluster from the beginning, start it with the --initial-cluster of its first start and --initial-cluster-state new; otherwise, \(MemberExit.replacementSteps)",
                code: 1)
        }
    }

    /// Writes the file atomically and durably.
    package func write(in directory: borrowing Directory) throws(SystemError) {
        let file = try directory.open(Self.temporaryName, .create)
        try file.truncate(to: 0)
        try file.write(encoded, at: 0)
        try file.flush()
        try directory.rename(Self.temporaryName, to: Self.fileName)
        try directory.flush()
    }
}

extension MemberIdentity {
    /// If the disk is full, the log waits for space. It may then be created without this file, and the next start uses the flags again.
    package func keep(in directory: borrowing Directory) throws(StartError) {
        do throws(SystemError) {
            try write(in: directory)
        } catch {
            guard error.errno != .noSpace, error.errno != .quotaExceeded else { return }
            throw StartError("--data-dir: \(error)", code: 1)
        }
    }
}
