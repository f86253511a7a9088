internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for keys and leases. Each is drawn as a request, and then written as the manual says.
extension CommandWorkload {
    func onKeys(_ worker: Worker) -> CommandLineCall {
        switch worker.draw(below: 12) {
        case 0..<4: return get(worker)
        case 4..<7: return put(worker)
        case 7: return call(RequestOp(request: .deleteRange(draw.deleteRequest(worker))))
        case 8..<10: return compareAndSet(worker)
        default: return transaction(worker)
        }
    }

    private func call(
        _ operation: RequestOp, adding flags: [String] = [],
        printed: @escaping (ResponseOp) -> String = CommandWorkload.text
    ) -> CommandLineCall {
        let isRead = if case .range = operation.request { true } else { false }
        var call = CommandLineCall(Self.words(of: operation) + flags, changesData: !isRead) { _ in nil }
        call.endings = { window, output, _ in
            var window = window
            window.isOpenEnded = flags.contains("--consistency=s")
            let results = window.results(of: operation, order: output.split(separator: "\n").map { Array($0.utf8) })
            guard !results.contains(where: { $0.response == nil && $0.errors.isEmpty }) else { return nil }
            return results.map { $0.response.map { .done(printed($0)) } ?? .failed }
        }
        return call
    }

    func put(_ worker: Worker) -> CommandLineCall {
        let request = draw.putRequest(worker)
        var call = call(RequestOp(request: .put(request)))
        if !request.value.isEmpty, worker.happens(oneIn: 4) { call.input = call.arguments.remove(at: 2) }
        return call
    }

    private func get(_ worker: Worker) -> CommandLineCall {
        var request = draw.rangeRequest(worker)
        (request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision) = (
            0, 0, 0, 0
        )
        request.keysOnly = request.keysOnly && !request.countOnly
        let isValueOnly =
            !request.keysOnly && !request.countOnly && request.sortTarget == .key && worker.happens(oneIn: 4)
        let flags = (isValueOnly ? ["--print-value-only"] : []) + (worker.happens(oneIn: 6) ? ["--consistency=s"] : [])
        return call(RequestOp(request: .range(request)), adding: flags) { [request] response in
            guard case .range(let found) = response.response else { return "" }
            if request.countOnly { return "\(found.count)\n" }
            return found.kvs.map {
                (isValueOnly ? "" : "\($0.key.string)\n") + (request.keysOnly ? "" : "\($0.value.string)\n")
            }.joined()
        }
    }

    private func compareAndSet(_ worker: Worker) -> CommandLineCall {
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
                if case .txn(let done) = result.response?.response, done.succeeded { .done("OK\n") } else { .failed }
            }
        }
        call.compared = value.isEmpty ? [] : [value.string]
        return call
    }

    private func transaction(_ worker: Worker) -> CommandLineCall {
        let (key, other) = (Array(draw.key(worker).utf8), Array("\(draw.prefix)other".utf8))
        var request = TxnRequest()
        request.compares = (0...worker.draw(below: 2)).map { _ in draw.compare(worker, ofRange: false) }
        let operations: [RequestOp.Request] = [
            .put(PutRequest(key: key, value: Array(draw.mark().utf8))), .range(RangeRequest(key: key)),
            .deleteRange(DeleteRangeRequest(key: other)),
            .put(PutRequest(key: other, value: Array(draw.mark().utf8))),
        ]
        (request.success, request.failure) = (
            operations[..<3].map { RequestOp(request: $0) },
            [operations[worker.pick([1, 3])]].map { RequestOp(request: $0) }
        )
        var call = call(RequestOp(request: .txn(request)))
        let parts =
            [request.compares.map(Self.line)]
            + [request.success, request.failure].map { $0.map { Self.words(of: $0).joined(separator: " ") } }
        call.compared = parts[0]
        call.input = parts.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n")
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
        return "\(name)(\"\(compare.key.string)\") \(relation) \"\(operand)\""
    }

    private static func words(of operation: RequestOp) -> [String] {
        func flags(_ all: (String, Bool)...) -> [String] { all.filter(\.1).map(\.0) }
        func selection(_ key: [UInt8], _ end: [UInt8]) -> [String] {
            end.isEmpty
                ? [key.string] : [key.string, end == key.dropLast() + [(key.last ?? 0) + 1] ? "--prefix" : end.string]
        }
        switch operation.request {
        case .put(let put):
            return ["put", put.key.string] + (put.ignoreValue ? [] : [put.value.string])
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

    private static func text(of response: ResponseOp) -> String {
        func pairs(_ all: [EtcdAPI.KeyValue]) -> String {
            all.map { "\($0.key.string)\n\($0.value.string)\n" }.joined()
        }
        return switch response.response {
        case .put(let put): "OK\n" + pairs(put.prevKV.map { [$0] } ?? [])
        case .deleteRange(let deletion): "\(deletion.deleted)\n" + pairs(deletion.prevKVs)
        case .range(let range): pairs(range.kvs)
        case .txn(let done):
            (done.succeeded ? "SUCCESS\n" : "FAILURE\n") + done.responses.map { "\n" + text(of: $0) }.joined()
        case nil: ""
        }
    }

    // MARK: Leases

    func onLeases(_ worker: Worker) -> CommandLineCall {
        let lease = MVCC.LeaseID(draw.lease(worker))
        let id = Self.text(of: lease)
        func lives(_ window: Window) -> [CommittedHistory.LeaseLife?] {
            window.moments.map { window.history?.lease(lease, at: $0) }
        }
        switch worker.draw(below: 8) {
        case 0..<3:
            let (text, seconds) = worker.pick([("2", 2), ("2001ms", 3), ("2.5s", 3), ("5s", 5)])
            var call = CommandLineCall(["lease", "grant", text], changesData: true) { _ in nil }
            call.endings = { [draw] window, output, _ in
                if let granted = output.split(separator: " ").dropFirst().first.flatMap({ Int64($0, radix: 16) }) {
                    draw.add(lease: granted)
                }
                return window.applied.compactMap { command, _ in
                    guard case .grantLease(let lease, let time) = command, time.wholeSeconds == seconds else {
                        return nil
                    }
                    return .done("lease \(Self.text(of: lease)) granted with TTL(\(seconds)s)\n")
                }
            }
            return call
        case 3:
            return CommandLineCall(["lease", "revoke", id], changesData: true) { window in
                window.applied.filter { $0.command == .revokeLease(lease) }.map {
                    $0.outcome.result == .success(.revokeLease) ? .done("lease \(id) revoked\n") : .failed
                }
            }
        case 4..<6:
            return CommandLineCall(["lease", "keep-alive", id, "--once"]) { window in
                let isRenewed = window.applied.contains {
                    if case .renewLeases(let all) = $0.command { all.contains(lease) } else { false }
                }
                return lives(window).compactMap { life in
                    life.map { isRenewed ? .done("lease \(id) keepalived with TTL(\($0.seconds))\n") : nil } ?? .failed
                }
            }
        default:
            return CommandLineCall(["lease", "timetolive", id]) { lives($0).map { $0 == nil ? .failed : .done() } }
        }
    }

    private static func text(of lease: MVCC.LeaseID) -> String {
        let digits = String(lease.rawValue, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
