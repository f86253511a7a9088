internal import Bytes
internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for keys. Each is drawn as a request, and then written as the manual says.
extension CommandWorkload {
    /// No other workload has keys from here on.
    static let lastKeys = "\u{10FFFF}"

    /// - Parameter printed: the output in the format `simple`, if that is not the whole response.
    private func call(
        _ operation: RequestOp, in notation: Notation = .text, adding flags: [String] = [],
        printed: ((ResponseOp) -> String)? = nil
    ) -> CommandLineCall {
        let arguments = Self.words(of: operation, notation) + notation.flags + flags
        var call = CommandLineCall(arguments, formats: notation == .text ? CommandOutput.Format.allCases : [.simple]) {
            window, printing in
            var window = window
            window.isOpenEnded = flags.contains("--consistency=s")
            let order =
                printing.format == .json
                ? printing.column("key", of: "kvs.").compactMap { Base64.standard.decode(Array($0.utf8)) }
                : printing.output.split(separator: "\n").map { Array($0.utf8) }
            let results = window.results(of: operation, order: order)
            guard !results.contains(where: { $0.response == nil && $0.errors.isEmpty }) else { return nil }
            return results.map { result in
                guard let response = result.response else { return .failed }
                return CommandLineCall.Ending(code: 0, output: printed?(response) ?? response.text(notation)) {
                    response.values(in: $0, for: operation, at: result.revision)
                }
            }
        }
        call.changesData = arguments[0] != "get"
        return call
    }

    private func drawNotation(_ worker: Worker) -> Notation {
        worker.happens(oneIn: 6) ? worker.pick([.hex, .base64, .escapes]) : .text
    }

    func put(_ worker: Worker) -> CommandLineCall {
        let (request, notation) = (draw.putRequest(worker), drawNotation(worker))
        var call = call(RequestOp(request: .put(request)), in: notation)
        if !request.value.isEmpty, worker.happens(oneIn: 4) {
            call.arguments.remove(at: 2)
            call.input = request.value.string
        }
        return call
    }

    func delete(_ worker: Worker) -> CommandLineCall {
        call(
            RequestOp(request: .deleteRange(draw.deleteRequest(worker))), in: drawNotation(worker),
            adding: worker.pick([[], [], ["--range"]]))
    }

    /// Deletes an open-ended range. Its keys sort after those of ``CommandScript/followFeed()``.
    func deleteLastKeys(_ worker: Worker) async throws {
        for name in ["x", "y", "z"] { try await worker.client.put(Self.lastKeys + name, "") }
        let request = DeleteRangeRequest(key: Array("\(Self.lastKeys)y".utf8), rangeEnd: [0], prevKV: true)
        try await run(call(RequestOp(request: .deleteRange(request))), worker)
    }

    func get(_ worker: Worker) -> CommandLineCall {
        var request = draw.rangeRequest(worker)
        (request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision) = (
            0, 0, 0, 0
        )
        request.keysOnly = request.keysOnly && !request.countOnly
        let (isByKey, isLocal) = (request.sortTarget == .key, worker.happens(oneIn: 6))
        if !isLocal, isByKey, worker.happens(oneIn: 12) {
            (request.rangeEnd, request.limit, request.keysOnly, request.countOnly) = ([0], 3, true, false)
        }
        let isValueOnly = !request.keysOnly && !request.countOnly && isByKey && worker.happens(oneIn: 4)
        let flags = (isValueOnly ? ["--print-value-only"] : []) + (isLocal ? ["--consistency=s"] : [])
        let notation = isByKey ? drawNotation(worker) : .text
        var call = call(RequestOp(request: .range(request)), in: notation, adding: flags) { [request] response in
            guard case .range(let found) = response.response else { return "" }
            if request.countOnly { return "\(found.count)\n" }
            return found.kvs.map {
                (isValueOnly ? "" : "\(notation.write($0.key))\n")
                    + (request.keysOnly ? "" : "\(notation.write($0.value))\n")
            }.joined()
        }
        // The order of keys that a sort finds equal is taken from the output.
        if !isByKey { call.formats = [.simple, .json] }
        return call
    }

    func compareAndSet(_ worker: Worker) -> CommandLineCall {
        let put = PutRequest(
            key: Array(draw.key(worker).utf8), value: Array(draw.value(worker).utf8), lease: draw.leaseOrNone(worker))
        let stored = draw.stored(put.key, worker)
        let (value, revision) = (
            worker.pick([stored.value, []]), max(1, worker.pick([stored.modRevision, stored.createRevision]))
        )
        let choices: [([String], Compare.CompareTarget, Compare.Operand)] = [
            (["--missing"], .version, .version(0)), (["--expect", value.string], .value, .value(value)),
            (["--rev", "\(revision)"], .mod, .modRevision(revision)),
        ]
        let (flags, target, operand) = worker.pick(choices)
        var request = TxnRequest()
        (request.compares, request.success) = (
            [Compare(result: .equal, target: target, key: put.key, operand: operand)], [RequestOp(request: .put(put))]
        )
        var call = CommandLineCall(["cas"] + Self.words(of: request.success[0]).dropFirst() + flags, changesData: true)
        {
            [request] window in
            window.results(of: RequestOp(request: .txn(request))).map { result in
                guard case .txn(let done) = result.response?.response else { return .failed }
                guard done.succeeded else {
                    let found = window.history?.keys[put.key, at: result.revision]?.message ?? EtcdAPI.KeyValue()
                    return CommandLineCall.Ending(code: 1, output: "") { $0 == .json ? found.json.below("kv") : [:] }
                }
                let revision = "\(result.revision)"
                return .done(
                    "OK\n", json: ["succeeded": "true", "header.revision": revision], table: ["0.revision": revision])
            }
        }
        call.compared = value.isEmpty ? [] : [value.string]
        return call
    }

    func transaction(_ worker: Worker, isInteractive: Bool = false) -> CommandLineCall {
        let (key, other) = (Array(draw.key(worker).utf8), Array("\(draw.prefix)other".utf8))
        var request = TxnRequest()
        request.compares = (0...worker.draw(below: 2)).map { _ in draw.compare(worker, ofRange: false) }
        let quotes = worker.pick(["", #"{"a":1}"#, "='b'"])
        let operations: [RequestOp.Request] = [
            .put(PutRequest(key: key, value: Array((draw.mark() + quotes).utf8))), .range(RangeRequest(key: key)),
            .deleteRange(DeleteRangeRequest(key: other)),
            .put(PutRequest(key: other, value: Array(draw.mark().utf8))),
        ]
        (request.success, request.failure) = (
            operations[..<3].map { RequestOp(request: $0) },
            [operations[worker.pick([1, 3])]].map { RequestOp(request: $0) }
        )
        let prompts = "compares:\nsuccess requests (get, put, del):\nfailure requests (get, put, del):\n"
        var call = call(RequestOp(request: .txn(request)), adding: isInteractive ? ["--interactive"] : []) {
            (isInteractive ? prompts : "") + $0.text(.text)
        }
        let parts =
            [request.compares.map(Self.line)]
            + [request.success, request.failure].map { $0.map { Self.words(of: $0).joined(separator: " ") } }
        call.compared = parts[0]
        call.input = parts.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n")
        if isInteractive {
            // The prompts are printed also before an error.
            (call.input, call.formats) = (call.input + "\n", [.simple])
            call.endings = { [all = call.endings] in
                all($0, $1)?.map { $0.code == 0 ? $0 : .init(code: 1, output: prompts) }
            }
        }
        return call
    }

    private static func line(of compare: Compare) -> String {
        let (name, operand) =
            switch compare.operand {
            case .version(let number): ("version", "\(number)")
            case .createRevision(let number): ("create", "\(number)")
            case .modRevision(let number): ("mod", "\(number)")
            case .lease(let number): ("lease", String(number, radix: 16))
            case .value(let value): ("value", value.string)
            case nil: ("version", "0")
            }
        let relation =
            compare.result == .equal ? "=" : compare.result == .notEqual ? "!=" : compare.result == .less ? "<" : ">"
        return "\(name)(\"\(compare.key.string)\") \(relation) \"\(operand.replacing("\"", with: "\\\""))\""
    }

    private static func words(of operation: RequestOp, _ notation: Notation = .text) -> [String] {
        func flags(_ all: (String, Bool)...) -> [String] { all.filter(\.1).map(\.0) }
        func selection(_ key: [UInt8], _ end: [UInt8]) -> [String] {
            let isPrefix = end == Array(key.dropLast()) + [(key.last ?? 0) + 1]
            return [notation.argument(key)]
                + (end.isEmpty ? [] : [end == [0] ? "--from-key" : isPrefix ? "--prefix" : notation.argument(end)])
        }
        switch operation.request {
        case .put(let put):
            return ["put", notation.argument(put.key)] + (put.ignoreValue ? [] : [notation.argument(put.value)])
                + flags(
                    ("--lease=\(String(put.lease, radix: 16))", put.lease != 0), ("--prev-kv", put.prevKV),
                    ("--ignore-value", put.ignoreValue), ("--ignore-lease", put.ignoreLease))
        case .deleteRange(let deletion):
            return ["del"] + selection(deletion.key, deletion.rangeEnd) + flags(("--prev-kv", deletion.prevKV))
        case .range(let range):
            let target = ["KEY", "VERSION", "CREATE", "MODIFY", "VALUE"][Int(range.sortTarget.rawValue)]
            return ["get"] + selection(range.key, range.rangeEnd)
                + flags(
                    ("--limit=\(range.limit)", range.limit > 0), ("--rev=\(range.revision)", range.revision > 0),
                    ("--keys-only", range.keysOnly),
                    ("--count-only", range.countOnly), ("--sort-by=\(target)", range.sortTarget != .key),
                    ("--order=ASCEND", range.sortOrder == .ascend),
                    ("--order=DESCEND", range.sortOrder == .descend))
        case .txn, nil: return ["txn"]
        }
    }
}
