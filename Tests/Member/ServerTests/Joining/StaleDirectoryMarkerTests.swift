import LinuxSystem
import TestKit
import Testing

@testable import Server
@testable import MemberSetup

@Suite struct OutdatedMarkTests {
    @Test("a mark keeps the incarnation that was rejected until it is removed; marks of earlier releases have none")
    func mark() throws {
        try ServedMember.withDirectory { path in
            let directory = try Directory.create(path)
            expectTrue(!StaleDirectoryMarker.exists(in: path) && StaleDirectoryMarker.incarnation(in: path) == nil)
            try directory.open(StaleDirectoryMarker.name, .create).flush()
            expectTrue(StaleDirectoryMarker.exists(in: path) && StaleDirectoryMarker.incarnation(in: path) == nil)
            try StaleDirectoryMarker.leave(117, in: path)
            try StaleDirectoryMarker.leave(18, in: path)
            expectEqual(StaleDirectoryMarker.incarnation(in: path), 18)
            try StaleDirectoryMarker.remove(in: path)
            expectTrue(!StaleDirectoryMarker.exists(in: path))
        }
    }
}
