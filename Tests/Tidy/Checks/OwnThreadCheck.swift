/// Finds tests that start a server on the common threads. There a response can wait behind tests that compute, until its
/// call times out.
enum OwnThreadCheck {
    private static let starts = ["TestServer.run", "withTestServer", "EmbeddedMember("]
    /// The trait, and the suites that pass it on.
    private static let traits = [".ownThread", "extension Served"]

    static func violations(in repository: Repository) -> [String] {
        repository.files
            .filter { $0.code.holds("@Suite") && starts.contains(where: $0.code.holds) }
            .filter { !traits.contains(where: $0.code.holds) }
            .map { "\($0.path) starts a server in a suite without the trait .ownThread" }
    }
}
