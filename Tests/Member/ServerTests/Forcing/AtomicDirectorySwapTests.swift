import LinuxSystem
import TestKit
import Testing

@testable import Server
@testable import MemberSetup

@Suite struct AtomicDirectorySwapTests {
    private static let old = [
        "identity", "origin", "outdated", "snapshot-0000000000000001-0000000000000000", "wal-0000000000000001",
    ]
    private static let new = ["force-new-cluster.done", "identity", "origin", "wal-0000000000000001"]
    private static let kept = "before"

    private func write(_ names: [String], _ text: String, in directory: borrowing Directory) throws {
        for name in names { try directory.open(name, .create).write(Array(text.utf8), at: 0) }
    }

    private func text(_ name: String, in directory: borrowing Directory) throws -> String {
        String(decoding: try directory.open(name, .read).readAll(bytesMax: 100), as: UTF8.self)
    }

    /// A member's directory with committed new files next to the old ones.
    private func prepare(_ path: String) throws -> Directory {
        let directory = try Directory.create(path)
        try write(Self.old, "old", in: directory)
        try write(["lock", "token.key"], "other", in: directory)
        try write(Self.new, "new", in: try AtomicDirectorySwap.begin(in: directory))
        try AtomicDirectorySwap.commit(in: directory, keeping: Self.kept)
        return directory
    }

    private func isExchanged(_ directory: borrowing Directory) throws {
        try expectEqual(directory.items().map(\.name), ([Self.kept, "lock", "token.key"] + Self.new).sorted())
        for name in Self.new { try expectEqual(text(name, in: directory), "new") }
        let kept = try directory.createDirectory(Self.kept)
        try expectEqual(kept.items().map(\.name), Self.old)
        for name in Self.old { try expectEqual(text(name, in: kept), "old") }
        expectTrue(try !AtomicDirectorySwap.finish(in: directory))
    }

    @Test("what was interrupted while old files were set aside, or new ones placed, is finished by the next start")
    func interrupted() throws {
        for done in 0...Self.old.count {
            try ServedMember.withDirectory { path in
                let directory = try prepare(path)
                for name in Self.old.prefix(done) {
                    try directory.rename(name, to: "\(AtomicDirectorySwap.ready)/\(Self.kept)/\(name)")
                }
                expectTrue(try AtomicDirectorySwap.finish(in: directory))
                try isExchanged(directory)
            }
        }
        for done in 0...(Self.new.count + 1) {
            try ServedMember.withDirectory { path in
                let directory = try prepare(path)
                for name in Self.old {
                    try directory.rename(name, to: "\(AtomicDirectorySwap.ready)/\(Self.kept)/\(name)")
                }
                try directory.rename(AtomicDirectorySwap.ready, to: AtomicDirectorySwap.placing)
                for name in ([Self.kept] + Self.new).prefix(done) {
                    try directory.rename("\(AtomicDirectorySwap.placing)/\(name)", to: name)
                }
                expectTrue(try AtomicDirectorySwap.finish(in: directory))
                try isExchanged(directory)
            }
        }
    }

    @Test("new files that were not committed are removed, and the old ones stay")
    func uncommitted() throws {
        try ServedMember.withDirectory { path in
            let directory = try Directory.create(path)
            try write(Self.old, "old", in: directory)
            let new = try AtomicDirectorySwap.begin(in: directory)
            try write(Self.new, "new", in: new)
            _ = try new.createDirectory(Self.kept)
            expectTrue(try !AtomicDirectorySwap.finish(in: directory))
            try expectEqual(directory.items().map(\.name), Self.old)
            for name in Self.old { try expectEqual(text(name, in: directory), "old") }
        }
    }
}
