public import LinuxSystem

/// Resolves host names for a loop without blocking it.
///
///     lookUp ─► waiting (at most `lookupsMax` lookups run at a time) ─► a thread calls getaddrinfo ─► the loop gets the result
///
/// `getaddrinfo` cannot be interrupted and blocks for up to the timeouts of the name servers. So each lookup has its own thread, which is never
/// joined: an unresponsive name server delays neither other lookups nor the exit of the process. Results are not cached, so that a changed address is
/// found.
final class NameResolver {
    typealias Completion = (Result<[SocketAddress.Host], ResolveError>) -> Void

    /// The maximum number of concurrent lookups. Others wait.
    static let lookupsMax = 8
    /// The maximum number of waiting lookups. Further ones fail immediately. A cluster needs a few dozen.
    static let waitingMax = 1_024

    private let lookUpName: NameLookup
    private let handle: LoopHandle
    /// The callbacks for each name whose lookup is waiting or running.
    private var completions: [String: [Completion]] = [:]
    private var waiting: [String] = []
    private var lookups = 0

    init(_ lookUpName: @escaping NameLookup, for handle: LoopHandle) {
        self.lookUpName = lookUpName
        self.handle = handle
    }

    /// Resolves a name. Calls for a name whose lookup is already running share its result.
    ///
    /// The completion is called from the loop, never from inside this call.
    func lookUp(_ name: String, _ completion: @escaping Completion) {
        if completions[name] != nil {
            completions[name]?.append(completion)
            return
        }
        completions[name] = [completion]
        guard waiting.count < Self.waitingMax else {
            return finishLater(name, because: "more than \(Self.waitingMax) DNS lookups are waiting")
        }
        waiting.append(name)
        startWaiting()
    }

    private func startWaiting() {
        while lookups < Self.lookupsMax, let name = waiting.first, start(name) { waiting.removeFirst() }
    }

    /// Returns false if it has to wait for the end of another lookup, because no thread can start.
    private func start(_ name: String) -> Bool {
        let owner = LoopConfined(Weak(self), to: handle)
        let work: @Sendable () -> Void = { [lookUpName, handle] in
            let result = lookUpName(name)
            handle.post { owner.value.resolver?.finished(name, result) }
        }
        do throws(SystemError) {
            try DetachedThread.start(name: "holdfast-names", work)
            lookups += 1
        } catch {
            guard lookups == 0 else { return false }
            if TaskThreads.lend(to: work) { lookups += 1 } else { finishLater(name, because: "\(error)") }
        }
        return true
    }

    private func finished(_ name: String, _ result: Result<[SocketAddress.Host], ResolveError>) {
        lookups -= 1
        startWaiting()
        complete(name, result)
    }

    private func finishLater(_ name: String, because reason: String) {
        let owner = LoopConfined(Weak(self), to: handle)
        handle.post { owner.value.resolver?.complete(name, .failure(ResolveError(name, reason))) }
    }

    private func complete(_ name: String, _ result: Result<[SocketAddress.Host], ResolveError>) {
        for completion in completions.removeValue(forKey: name) ?? [] { completion(result) }
    }

    private struct Weak {
        weak var resolver: NameResolver?
        init(_ resolver: NameResolver) { self.resolver = resolver }
    }
}

/// Returns the addresses of a host name. Called on a thread where it may block.
public typealias NameLookup = @Sendable (_ name: String) -> Result<[SocketAddress.Host], ResolveError>
