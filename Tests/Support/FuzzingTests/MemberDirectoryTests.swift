import Storage
import Testing

@testable import Fuzzing

@Suite("The directory that is changed")
struct MemberDirectoryTests {
    @Test("its files have the checksums that the target gives them")
    func checksums() {
        let files = MemberDirectory.files
        #expect(files.keys.count { $0.rawValue.hasPrefix("wal-") } > 1)
        #expect(files.keys.count { $0.rawValue.hasPrefix("snapshot-") } == 1)
        for (name, bytes) in files {
            let isSame = MemberDirectory.sealed(name, bytes) == bytes
            #expect(isSame, "\(name.rawValue)")
        }
    }
}
