internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem
internal import LocalCluster
internal import Synchronization

/// `cluster demo`: runs workers, so that the web page has something to show.
enum Demo {
    private static let workerCount = 3
    private static let lookInterval = Duration.milliseconds(50)

    private final class Ending: Sendable { let code = Mutex<Int32?>(nil) }

    /// Runs until Ctrl-C. Call it before any other thread is started.
    static func run(on layout: ClusterLayout, as credentials: Credentials?) throws(CommandError) -> Int32 {
        let ending = Ending()
        do {
            let signals = try SignalDescriptor([.interrupt, .terminate, .hangup])
            var configuration = try HoldfastClient.Configuration(
                endpoints: layout.members.map { "\($0.clientAddress)" })
            configuration.user = credentials.map { .init($0.user, password: $0.password) }
            let page = "http://\(layout.members[0].clientAddress)/"
            let work = Task { [configuration] in
                let code = await run(configuration, page: page)
                ending.code.withLock { $0 = code }
            }
            while true {
                if let code = ending.code.withLock({ $0 }) { return code }
                if try signals.next() != nil {
                    // A second signal does not wait for a cluster that is down.
                    if work.isCancelled { return 0 }
                    work.cancel()
                }
                Clocks.sleep(lookInterval)
            }
        } catch {
            throw CommandError("cluster demo: \(error)")
        }
    }

    private static func run(_ configuration: HoldfastClient.Configuration, page: String) async -> Int32 {
        do {
            try await HoldfastClient.connected(with: configuration) { try await DemoWorker.prepare($0) }
            ClusterProgram.emit(
                "\(workerCount) workers use names that begin with \"demo\". Watch them at \(page), and try `cluster kill leader`"
                    + " or `cluster isolate leader`. Ctrl-C stops them.")
            try await withThrowingTaskGroup(of: Void.self) { group in
                for number in 1...workerCount {
                    group.addTask {
                        try await HoldfastClient.connected(with: configuration) {
                            await DemoWorker(number: number, client: $0).run()
                        }
                    }
                }
                try await group.waitForAll()
            }
        } catch {
            guard Task.isCancelled else {
                let needsLogin = configuration.user == nil && "\(error)".contains(EtcdError.userEmpty.message)
                let remedy = needsLogin ? "\nAuthentication is enabled. Set HOLDFAST_USER and HOLDFAST_PASSWORD." : ""
                Terminal.write("cluster demo: \(error)\(remedy)\n", to: .error)
                return CommandError.rejectedCode
            }
        }
        return 0
    }
}
