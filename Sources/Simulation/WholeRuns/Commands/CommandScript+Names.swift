internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Workloads

/// The commands that move names into and out of a namespace, block them, and allocate numbers.
extension CommandScript {
    private func importNames(
        into namespace: String, _ file: String, _ flags: [String] = [], prints: String, code: Int32
    )
        async throws
    {
        var call = CommandLineCall(["unique", "import", namespace, "-"] + flags, formats: [.simple]) { _, result in
            result.output.hasSuffix(prints + "\n") ? [CommandLineCall.Ending(code: code)] : []
        }
        call.input = file
        try await run(call)
    }

    private func exportNames(of namespace: String, _ agrees: @escaping (String) -> Bool) async throws -> String {
        let call = CommandLineCall(["unique", "export", namespace], formats: [.simple]) { _, result in
            agrees(result.output) ? [.done()] : []
        }
        return try await run(call).output
    }

    /// Imports a table with one collision, and copies the namespace with its block.
    func copyNamespace() async throws {
        let (copy, count) = (name + "-copy", worker.pick([2, 3, 20]))
        let rows = (1...count).map { ["ann\($0)", "\($0)"] } + [["ANN1", "99"]]
        let (separator, isReversed) = (worker.pick([",", ";", "\t"]), worker.happens(oneIn: 2))
        let file = ([["username", "id"]] + rows).map {
            (isReversed ? $0.reversed() : $0).joined(separator: separator) + "\n"
        }.joined()
        try await change(["unique", "configure", name, "--steps=ascii-lowercase"])
        if worker.wants("unique import --dry-run") || worker.happens(oneIn: 3) {
            try await importNames(
                into: name, file, ["--dry-run"], prints: "\(count) would be claimed, 0 claimed before, 1 not claimed",
                code: 1)
        }
        try await importNames(into: name, file, prints: "\(count) claimed, 0 claimed before, 1 not claimed", code: 1)
        if worker.happens(oneIn: 3) {
            try await importNames(
                into: name, file, prints: "0 claimed, \(count) claimed before, 1 not claimed", code: 1)
        }
        try await change(["unique", "block", name, "sale"])
        let expected = Set(rows.dropLast().map { "\($0[0]),\($0[1]),claim,,," } + ["sale,,block,,,", ",,end,,,"])
        let exported = try await exportNames(of: name) { text in
            let lines = text.split(separator: "\n").dropFirst().filter { !$0.contains(",rule,") }
            return lines.count == expected.count && Set(lines.map(String.init)) == expected
        }
        try await importNames(
            into: copy, exported,
            prints: "\(count) claimed, 0 claimed before, 0 not claimed; blocks and quarantines: 1", code: 0)
        _ = try await exportNames(of: copy) { $0 == exported }
        try await expect(["unique", "check", copy, "SALE"], CommandLineCall.Ending(code: 1))
        try await change(["unique", "unblock", copy, "sale"])
        try await read(["unique", "blocks", copy]) { $0.column("value", of: "blocks.").isEmpty }
        try await read(["unique", "blocks", name]) { $0.column("value", of: "blocks.") == ["sale"] }
        try await expect(["unique", "remove", name], .failed)
        for namespace in [name, copy] { try await change(["unique", "remove", namespace, "--force"]) }
        try await expect(["unique", "get", copy, "ann1"], .failed)
    }

    /// Imports the same kind of file with different flags, each of which changes the names that are read.
    func importTable() async throws {
        typealias Case = (flags: [String], file: String, claims: [String], rejected: Int)
        let cases: [Case] = [
            (["--columns=nick,no"], "no,city,nick\n7,rome,ann\n8,oslo,bob\n", ["ann, 7", "bob, 8"], 0),
            (["--columns=2,1", "--header=0"], "7,ann\n8,bob\n", ["ann, 7", "bob, 8"], 0),
            // iconv would load the tables of other encodings from the real machine.
            (["--encoding=utf-8"], "name,owner\nzoë,7\n", ["zoë, 7"], 0),
            (["--header=2"], "report,2027\nname,owner\nann,7\n", ["ann, 7"], 0),
            (["--separator=!"], "name!owner\nann!7\n", ["ann, 7"], 0),
            (["--no-quotes"], "name,owner\n\"ann,7\nbob\",8\n", ["\"ann, 7", "bob\", 8"], 0),
            (["--verbatim"], "name,owner\nNULL,7\nann,8\n", ["NULL, 7", "ann, 8"], 0),
            ([], "name,owner\nNULL,7\n\"a,\"\"b\",8\n", ["a,\"b, 8"], 1),
        ]
        let (flags, file, claims, rejected) = worker.pick(cases) { $0.flags }
        try await worker.client.uniqueNames(in: name).define(NamePolicy())
        try await importNames(
            into: name, file, flags, prints: "\(claims.count) claimed, 0 claimed before, \(rejected) not claimed",
            code: Int32(rejected))
        try await expect(["unique", "list", name], .done(claims.map { $0 + "\n" }.joined()))
        try await change(["unique", "remove", name, "--force"])
    }

    /// An export goes into a namespace with other rules only with `--keep-rules`. Its block keeps its end.
    func importByOtherRules() async throws {
        let other = name + "-other"
        try await worker.client.uniqueNames(in: name).define(NamePolicy())
        try await worker.client.uniqueNames(in: other).define(comparing: ["ascii-lowercase"])
        for value in ["Ann", "ann"] { try await change(["unique", "claim", name, value, value]) }
        try await change(["unique", "block", name, "sale", "--for=1h"])
        var call = CommandLineCall(["unique", "import", other, "-"]) { _ in [.failed] }
        call.input = try await exportNames(of: name) { _ in true }
        try await run(call)
        try await importNames(
            into: other, call.input, ["--keep-rules"],
            prints: "1 claimed, 0 claimed before, 1 not claimed; blocks and quarantines: 1", code: 1)
        try await read(["unique", "blocks", name]) {
            (3_000_000...3_600_000).contains(Int($0.values?["blocks.0.remaining_milliseconds"] ?? "") ?? 0)
        }
        for namespace in [name, other] { try await change(["unique", "remove", namespace, "--force"]) }
    }

    /// A copy has the metadata, the leases and the quarantines.
    func copyClaims() async throws {
        let (copy, lease) = (name + "-copy", try await worker.client.grantLease(timeToLive: .seconds(3_600)).id)
        try await change(["unique", "configure", name, "--quarantine=1h"])
        try await change(["unique", "claim", name, "ann", "a,\"1", "--metadata=x,\ny", "--lease=\(lease)"])
        for verb in ["claim", "release"] { try await change(["unique", verb, name, "bob", "2"]) }
        try await importNames(
            into: copy, try await exportNames(of: name) { _ in true },
            prints: "1 claimed, 0 claimed before, 0 not claimed; blocks and quarantines: 1", code: 0)
        let claim = ["owner": "a,\"1", "metadata": Array("x,\ny".utf8).base64, "lease": "\(lease.number)"]
        try await read(["unique", "get", copy, "ann"]) { $0.has(claim, below: "claim.") }
        try await read(["unique", "blocks", copy]) {
            $0.has(["value": "bob", "former_owner": "2"], below: "blocks.0.")
        }
        for namespace in [name, copy] { try await change(["unique", "remove", namespace, "--force"]) }
        try await worker.client.revoke(lease)
    }

    /// Numbers jump after a restore, so the second one is only checked to be higher. A retry with the same request ID
    /// gets the same numbers.
    func allocateNumbers() async throws {
        var next: UInt64 = 1
        for (count, flags) in [(worker.pick([1, 3] as [UInt64]), []), (2, ["--request-id", name])] {
            let arguments = ["unique", "allocate", name, "--count=\(count)"] + flags
            let result = try await run(
                CommandLineCall(arguments, formats: [.simple]) { [next] _, result in
                    let first = max(result.output.split(separator: "\n").first.flatMap { UInt64($0) } ?? 0, next)
                    return [.done((first..<first + count).map { "\($0)\n" }.joined())]
                })
            next = (result.output.split(separator: "\n").last.flatMap { UInt64($0) } ?? 0) + 1
            if !flags.isEmpty { try await expect(arguments, .done(result.output)) }
        }
    }

    /// Only the sequence with the prefix is deleted.
    func clearSequence() async throws {
        for suffix in [".a", ".b"] { try await change(["unique", "allocate", name + suffix]) }
        try await change(["quota", "clear", "sequences", name + ".a"])
        let deleted = window.applied.flatMap(\.outcome.changes).filter { $0.kind != .put }.map(\.current.key.string)
        let own = deleted.filter { $0.contains(name + ".") }
        require(own.count == 1 && own[0].hasSuffix(".a"), "`quota clear` deletes \(own)")
    }
}
