internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that do in one request what etcd's API needs several for.
extension CommandScript {
    func addToCounter() async throws {
        func printing(_ sum: Int) -> CommandLineCall.Ending {
            .done("\(sum)\n", json: ["value": "\(sum)"], table: ["0.value": "\(sum)"])
        }
        try await expect(["add", name, "--max", "1"], printing(1))
        try await expect(["add", name, "--max", "1"], .failed)
        for _ in 0..<2 {
            try await expect(["add", name, "--by", "-3", "--min", "-2", "--request-id", name], printing(-2))
        }
        try await expect(["add", name, "--by", "-1", "--min", "-2"], .failed)
    }

    func putWithTimeToLive() async throws {
        try await change(["put", name, "code", "--ttl", "10m"])
        let lease = stored(KeyRange(key: Array(name.utf8))).first?.lease ?? .none
        require(
            window.history.map { $0.lease(lease, at: $0.now)?.seconds } == 600,
            "`put --ttl` gives \(name) no such lease")
        try await change(["del", name])
    }

    func claimSeveralNames() async throws {
        func signUp(_ owner: String, _ address: String) -> [String] {
            [
                "unique", "claim", name, "user-\(owner)", owner, "--and", "\(name)=\(address)", "--put",
                "\(name)/\(owner)=a=1,b=2",
            ]
        }
        try await change(["unique", "configure", name])
        try await change(signUp("7", "ann"))
        try await expect(signUp("8", "ann"), .failed)
        try await expect(["unique", "get", name, "user-8"], .failed)
        let values = stored(.prefix(Array("\(name)/".utf8))).map(\.value)
        require(values == [Array("a=1,b=2".utf8)], "two sign-ups with one address write \(values.count) accounts")
        try await change(["unique", "remove", name, "--force"])
    }
}
