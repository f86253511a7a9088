// An account service. Sources/Manual/explanations/account-service.md explains it, and account_service.py is the same in Python.

import Foundation
import Holdfast
import Synchronization

enum Settings {
    static let address = ProcessInfo.processInfo.environment["SERVICE_ADDRESS"] ?? "127.0.0.1:8080"
    static let name = ProcessInfo.processInfo.environment["SERVICE_NAME"] ?? address
    static let partitions = 8
}

typealias Response = (status: Int, text: String)

/// An event is `ACCOUNT TEXT`.
func account(of event: Message) -> String {
    String(decoding: event.value.bytes.prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self)
}

/// Prints without a buffer.
func log(_ line: String) { try? FileHandle.standardOutput.write(contentsOf: Data("\(line)\n".utf8)) }

final class Service: Sendable {
    let client: HoldfastClient
    let config: KeyCache
    let workers = Mutex<PartitionTable?>(nil)

    init(_ client: HoldfastClient, config: KeyCache) { (self.client, self.config) = (client, config) }

    /// Claims both names and writes the account, or changes nothing. A repetition gets the first result.
    func signUp(_ account: String, name: String, email: String) async throws(HoldfastError) -> Response {
        if config["config/sign-up"]?.value == "closed" { return (403, "sign-up is closed") }
        let names = [ClaimRequest(name, in: "names", for: account), ClaimRequest(email, in: "emails", for: account)]
        let outcome = try await client.claimAll(names, id: RequestID("sign-up/\(account)")) {
            $0.put("accounts/\(account)", "\(name) \(email)")
        }
        switch outcome {
        case .granted: return (201, "created")
        case .taken(let taken): return (409, "taken: " + taken.map(\.value).joined(separator: " "))
        }
    }

    func publish(_ account: String, text: String) async throws(HoldfastError) -> Response {
        try await client.topic("events").publish("\(account) \(text)", id: RequestID("event/\(account)/\(text)"))
        return (202, "accepted")
    }

    /// The router. It needs no request to the cluster.
    func findWorker(_ account: String) -> Response {
        guard let worker = workers.withLock({ $0?.owner(of: Key(account)) }) else { return (503, "no worker") }
        return (200, worker.metadata.description)
    }

    func respond(to method: String, _ path: String) async -> Response {
        let words = path.components(separatedBy: "/").dropFirst().map { $0 }
        guard words.allSatisfy({ $0.wholeMatch(of: /[A-Za-z0-9@.+_\-]{1,60}/) != nil }) else {
            return (400, "each part of the path must have 1 to 60 letters, digits or @.+_-")
        }
        do {
            switch (method, words.first, words.count) {
            case ("PUT", "accounts", 4): return try await signUp(words[1], name: words[2], email: words[3])
            case ("PUT", "events", 3): return try await publish(words[1], text: words[2])
            case ("GET", "workers", 2): return findWorker(words[1])
            default: return (404, "not found")
            }
        } catch {
            let isInvalid = [.invalidArgument, .policyRejected, .requestMismatch].contains(error.code)
            return (isInvalid ? 400 : 503, error.description)
        }
    }

    /// Runs for each partition of this process. The writes and the commit are one step.
    func count(_ events: Consumer) async throws {
        // An event needs up to two writes, and a transaction can have 128.
        while let batch = try await events.next(atMost: 50) {
            try await events.commit { transaction in
                for event in batch {
                    let account = account(of: event)
                    let count = (Int(try await transaction.get("counts/\(account)")?.text ?? "") ?? 0) + 1
                    transaction.put("counts/\(account)", "\(count)")
                    transaction.put("history/\(account)/\(count)", "\(event.value) \(Settings.name)")
                }
            }
        }
    }

    /// Runs while this process leads, and records a run each second.
    func schedule(_ leadership: Leadership) async throws {
        log("enter scheduler \(leadership.token.number)")
        defer { log("exit scheduler") }
        while true {
            try await Task.sleep(for: .seconds(1))
            try await recordRun(token: leadership.token.number)
        }
    }

    /// Runs all parts until the task is cancelled or one of them fails, and then waits until each has ended.
    func run() async throws {
        let requests = try HTTPRequest.all(at: Settings.address)
        try await withThrowingDiscardingTaskGroup { parts in
            parts.addTask { [self] in
                try await client.campaign(in: "scheduler", announcing: Value(Settings.address), schedule)
            }
            parts.addTask { [self] in
                let member = PartitionMember(Settings.name, metadata: Value(Settings.address))
                try await client.topic("events").consumeGroup(
                    "counters", as: member, partitions: Settings.partitions, key: { Key(account(of: $0)) }, count)
            }
            parts.addTask { [self] in
                try await client.partitions(of: "counters").withTables { tables in
                    for try await table in tables { workers.withLock { $0 = table } }
                }
            }
            for await request in requests {
                parts.addTask { [self] in request.finish(with: await respond(to: request.method, request.path)) }
            }
        }
    }
}

// MARK: PostgreSQL. `psql` stands in for your driver.

/// The database rejects it once a newer leader has written. While the database is down, runs are left out.
func recordRun(token: Int64) async throws {
    // One statement is one transaction. It inserts a row only if it could raise the stored token.
    let statement = """
        WITH fence AS (UPDATE fences SET token = :token WHERE name = 'scheduler' AND token <= :token RETURNING token)
        INSERT INTO runs (token, leader) SELECT token, :'leader' FROM fence;
        """
    let (psql, input, output) = (Process(), Pipe(), Pipe())
    psql.executableURL = URL(filePath: "/usr/bin/env")
    psql.arguments = ["psql", "-Xw", "-v", "token=\(token)", "-v", "leader=\(Settings.name)"]
    (psql.standardInput, psql.standardOutput) = (input, output)
    try input.fileHandleForWriting.write(contentsOf: Data(statement.utf8))
    try input.fileHandleForWriting.close()
    try await withCheckedThrowingContinuation { (ended: CheckedContinuation<Void, any Error>) in
        psql.terminationHandler = { _ in ended.resume() }
        do { try psql.run() } catch { ended.resume(throwing: error) }
    }
    switch String(decoding: try output.fileHandleForReading.readToEnd() ?? Data(), as: UTF8.self) {
    case "INSERT 0 1\n": break
    case "INSERT 0 0\n": log("cannot record the run: token \(token) is stale")
    default: log("cannot record the run: psql has failed")
    }
}

// MARK: HTTP. This stands in for your web framework.

struct HTTPRequest {
    let connection: FileHandle
    let method: String
    let path: String

    /// Listens at `IPV4:PORT`, and reads each request in a thread of its own.
    static func all(at address: String) throws -> AsyncStream<HTTPRequest> {
        var (place, yes, parts) = (sockaddr_in(), Int32(1), address.components(separatedBy: ":"))
        guard parts.count == 2, inet_pton(AF_INET, parts[0], &place.sin_addr) == 1, let port = UInt16(parts[1]) else {
            throw POSIXError(.EADDRNOTAVAIL)
        }
        (place.sin_family, place.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, 4)
        let bound = withUnsafeBytes(of: place) {
            bind(listener, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count))
        }
        guard bound == 0, listen(listener, 128) == 0 else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
        let (requests, queue) = AsyncStream<HTTPRequest>.makeStream()
        Thread.detachNewThread {
            while true {
                let connection = accept(listener, nil, nil)
                guard connection >= 0 else { continue }
                Thread.detachNewThread { if let request = HTTPRequest(reading: connection) { queue.yield(request) } }
            }
        }
        return requests
    }

    init?(reading descriptor: Int32) {
        connection = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        var (head, buffer, timeout) = ("", [UInt8](repeating: 0, count: 4096), timeval(tv_sec: 10, tv_usec: 0))
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        while !head.contains("\r\n\r\n") {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0, head.utf8.count < 65_536 else { return nil }
            head += String(decoding: buffer[..<count], as: UTF8.self)
        }
        let words = head.components(separatedBy: " ")
        guard words.count > 2 else { return nil }
        (method, path) = (words[0], words[1])
    }

    func finish(with response: Response) {
        try? connection.write(contentsOf: Data("HTTP/1.0 \(response.status) \r\n\r\n\(response.text)\n".utf8))
        try? connection.close()
    }
}

// MARK: Start and stop

let service = Task {
    try await HoldfastClient.connected(with: .fromEnvironment()) { client in
        try await client.uniqueNames(in: "names").createIfMissing(NamePolicy(comparing: ["unicode"]))
        try await client.uniqueNames(in: "emails").createIfMissing(NamePolicy(comparing: ["email"]))
        try await client.topic("events").createIfMissing()
        // The first consumer would create the group too, but the router needs it now.
        try await client.partitions(of: "counters").createIfMissing(partitions: Settings.partitions)
        try await client.withCache(of: .prefix("config/")) { try await Service(client, config: $0).run() }
    }
}

// After a cancellation the leader resigns, and each partition commits its batch before it moves.
signal(SIGPIPE, SIG_IGN)
let signals = [SIGTERM, SIGINT].map { number in
    signal(number, SIG_IGN)
    let source = DispatchSource.makeSignalSource(signal: number, queue: .main)
    source.setEventHandler { service.cancel() }
    source.activate()
    return source
}

do {
    try await service.value
} catch {
    let isStop = error is CancellationError || (error as? HoldfastError)?.code == .cancelled
    log(isStop ? "stopped" : "failed: \(error)")
    exit(isStop ? 0 : 1)
}
