internal import Bytes
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension CommandScript {
    /// Runs `feed verify` on a derived index, which is at the feed's position or later, and may have planted
    /// differences.
    func verifyFeed() async throws {
        let (prefix, client) = (name + "/", worker.client)
        var index = ["a": "1", "b": "1", "c": "", "d": "1", "e": "1"]
        for key in index.keys.sorted() { try await client.put(prefix + key, Value(index[key] ?? "")) }
        let feed = client.changeFeed(name, of: .prefix(prefix))
        try await feed.commit(try await feed.snapshot())
        let later: [(key: String, value: String?)] = [("b", "2"), ("f", "1"), ("d", nil), ("f", nil), ("b", "1")]
        let applied = worker.pick(Array(0...later.count))
        for (number, (key, value)) in later.enumerated() {
            if let value {
                try await client.put(prefix + key, Value(value))
            } else {
                try await client.delete(Key(prefix + key))
            }
            if number < applied { index[key] = value }
        }
        let plants: [(word: String, key: String, value: String?)] = [
            ("missing", "a", nil), ("extra", "aa", "1"), ("changed", "e", "wrong"),
        ]
        let planted = worker.happens(oneIn: 3) ? [] : plants.filter { _ in !worker.happens(oneIn: 3) }
        for plant in planted { index[plant.key] = plant.value }
        var lines = index.sorted { $0.key < $1.key }.map {
            #"{"key": "\#(Array((prefix + $0.key).utf8).base64)", "value": "\#(Array($0.value.utf8).base64)"}"#
        }
        // A failure of the program must not be reported as a difference.
        let fault = worker.pick(["", "", "", "", "", "order", "text", "exit"])
        if fault == "order" { lines.reverse() }
        if fault == "text" { lines.append("done") }
        let programs = ScriptedPrograms(worker) { _ in fault == "exit" ? 3 : 0 }
        programs.listing.change { $0 = Array((lines.joined(separator: "\n") + worker.pick(["", "\n"])).utf8) }
        var call = CommandLineCall(["feed", "verify", name, "--", "program"], formats: [.simple, .json]) { _, result in
            guard result.cause?.code != .compacted else { return nil }
            guard fault.isEmpty else { return [.failed] }
            let found = result.differences == planted.map { "\($0.word) \(prefix)\($0.key)" }
            return found ? [.init(code: planted.isEmpty ? 0 : 3)] : []
        }
        (call.programs, call.isStream) = (programs, true)
        try await run(call)
        try await feed.delete()
        try await client.delete(.prefix(prefix))
    }
}

extension CommandOutput {
    /// What a `verify` has printed before its last line, each as a word and a key.
    var differences: [String] {
        let lines = output.split(separator: "\n").dropLast()
        guard format == .json else { return lines.map { $0.split(separator: " ").joined(separator: " ") } }
        return lines.map { line in
            let values = CommandOutput(.json, code: 0, output: Array(line.utf8) + [10], errors: [], isStream: false)
                .values
            let key = values?["key"].flatMap { Base64.standard.decode(Array($0.utf8)) }
            return "\(values?["difference"] ?? "") \(key?.string ?? "")"
        }
    }
}
