internal import Age
internal import Arguments

/// The files of `--identity`.
struct IdentityFiles: Hashable {
    static let flag = Flag(
        "identity", .text("FILE,…"), "files with private keys of age, for encrypted backups"
    ).repeatable

    private let paths: [String]

    init(_ given: GivenArguments) throws(UsageError) {
        paths =
            try given.value(of: Self.flag)?.split(separator: ",").map { $0 == "-" ? "/dev/stdin" : String($0) } ?? []
    }

    /// Call it once, because a file may be a pipe.
    func read() throws -> [AgeIdentity] { try paths.flatMap(AgeIdentity.read) }
}
