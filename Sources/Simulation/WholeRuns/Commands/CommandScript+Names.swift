internal import Holdfast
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
        if worker.happens(oneIn: 3) {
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

    /// Numbers jump in a new history, so the second one is only higher.
    func allocateNumbers() async throws {
        var next: UInt64 = 1
        for count in [worker.pick([1, 3]), 2] as [UInt64] {
            let result = try await run(
                CommandLineCall(["unique", "allocate", name, "--count=\(count)"], formats: [.simple]) {
                    [next] _, result in
                    let first = max(result.output.split(separator: "\n").first.flatMap { UInt64($0) } ?? 0, next)
                    return [.done((first..<first + count).map { "\($0)\n" }.joined())]
                })
            next = (result.output.split(separator: "\n").last.flatMap { UInt64($0) } ?? 0) + 1
        }
    }
}
