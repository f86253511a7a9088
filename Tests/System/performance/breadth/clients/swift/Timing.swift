import Glibc
import Holdfast
import Synchronization

func now() -> Double {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}

func say(_ line: String, to descriptor: Int32 = 1) {
    _ = (line + "\n").withCString { write(descriptor, $0, strlen($0)) }
}

func fail(_ reason: String) -> Never {
    say(reason, to: 2)
    _exit(1)
}

func report(since began: Double, _ done: Int = 1, warm: Int = 0) -> Never {
    guard done > 0 else { fail("no operation has succeeded") }
    say(#"{"ms": \#((now() - began) * 1000 / Double(done)), "ops": \#(warm + done)}"#)
    _exit(0)
}

/// Waits for a line on standard input without blocking a thread of the tasks.
func nextLine() async {
    final class Box {
        let waiter: CheckedContinuation<Void, Never>
        init(_ waiter: CheckedContinuation<Void, Never>) { self.waiter = waiter }
    }
    await withCheckedContinuation { waiter in
        var thread = pthread_t()
        pthread_create(
            &thread, nil,
            { box in
                guard let box, readLine() != nil else { _exit(0) }
                Unmanaged<Box>.fromOpaque(box).takeRetainedValue().waiter.resume()
                return nil
            }, Unmanaged.passRetained(Box(waiter)).toOpaque())
    }
}

/// Counts what workers or consumers get after their first item, until the time is over or the count is reached.
final class Arrivals: Sendable {
    private let state = Mutex((began: 0.0, seen: 0))
    private let job: Job

    init(_ job: Job) { self.job = job }

    func add() {
        state.withLock {
            if $0.seen == 0 { $0.began = now() }
            $0.seen += 1
            if $0.seen >= job.count || now() - $0.began > job.seconds { report(since: $0.began, $0.seen - 1) }
        }
    }
}

extension Job {
    /// Repeats a step in each worker: first to warm up, then until the time is over or the count is reached.
    /// Without a shared client, each worker has its own.
    func repeating(
        _ shared: HoldfastClient?, _ step: @escaping @Sendable (HoldfastClient, Int) async throws -> Void
    ) async throws {
        let clients = try (0..<workers).map { _ in try shared ?? HoldfastClient(.init(endpoints: endpoints)) }
        if shared == nil { for client in clients { Task { try await client.run() } } }
        let numbers = Atomic(0)
        func phase(_ seconds: Double, _ limit: Int) async throws -> Int {
            let end = now() + seconds
            return try await withThrowingTaskGroup(of: Int.self) { group in
                for client in clients {
                    group.addTask {
                        var done = 0
                        repeat {
                            try await step(client, numbers.add(1, ordering: .relaxed).newValue)
                            done += 1
                        } while now() < end && done < limit
                        return done
                    }
                }
                return try await group.reduce(0, +)
            }
        }
        let warm = try await phase(seconds / 5, count > 0 ? 1 : .max)
        let began = now()
        report(since: began, try await phase(seconds, count > 0 ? count : .max), warm: warm)
    }

    /// Without a warm-up, and at least once.
    func rounds(_ step: () async throws -> Void) async throws {
        let began = now()
        var done = 0
        repeat {
            try await step()
            done += 1
        } while now() - began < seconds
        report(since: began, done)
    }
}
