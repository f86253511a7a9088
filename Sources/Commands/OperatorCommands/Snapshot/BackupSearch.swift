internal import CommandCore
internal import Holdfast
internal import HoldfastAPI

/// Probes the sources of a backup in their order. It does not wait for one that is sick before it begins with the next.
struct BackupSearch {
    private enum Event: Sendable {
        case probed(place: Int, Result<BackupSource.Standing, any Error>)
        /// The probe at this place has had its head start.
        case overdue(place: Int)
    }

    private static let headStart = Duration.seconds(1)

    private let ignoresAlarm: Bool
    private let cluster: ClusterIdentity?
    /// Nil for those whose probe has ended.
    private var sources: [BackupSource?]
    private(set) var unproved: [(source: BackupSource, status: MemberStatus)] = []
    private(set) var failures: [String] = []

    init(_ options: ClientOptions, ignoresAlarm: Bool, of cluster: ClusterIdentity?) throws {
        (self.ignoresAlarm, self.cluster) = (ignoresAlarm, cluster)
        sources = try BackupSource.all(of: options, failures: &failures)
    }

    /// The next source that proves to be current; nil when all probes have ended.
    mutating func nextCurrent() async throws -> BackupSource? {
        try await withThrowingTaskGroup(of: Event.self) { [ignoresAlarm, cluster] group in
            defer { group.cancelAll() }
            var (latest, open) = (-1, 0)
            var isNextDue = true
            while true {
                if isNextDue, let place = sources.indices.first(where: { $0 > latest && sources[$0] != nil }),
                    let source = sources[place]
                {
                    (latest, open) = (place, open + 1)
                    group.addTask {
                        do {
                            let standing = try await source.connected {
                                try await source.probe($0, ignoresAlarm: ignoresAlarm, of: cluster)
                            }
                            return .probed(place: place, .success(standing))
                        } catch {
                            return .probed(place: place, .failure(error))
                        }
                    }
                    group.addTask {
                        try await HoldfastClock().sleep(for: Self.headStart)
                        return .overdue(place: place)
                    }
                }
                guard open > 0, let event = try await group.next() else { return nil }
                switch event {
                case .overdue(let place): isNextDue = place == latest
                case .probed(let place, let result):
                    (isNextDue, open) = (place == latest, open - 1)
                    if let source = try take(result, at: place) { return source }
                }
            }
        }
    }

    mutating func note(_ error: HoldfastError, of source: BackupSource) {
        if case let text = source.describe(error), !failures.contains(text) { failures.append(text) }
    }

    /// Gives up an address whose download has failed.
    mutating func drop(_ source: BackupSource, after error: HoldfastError) {
        note(error, of: source)
        sources = sources.map { $0?.address == source.address ? nil : $0 }
        unproved.removeAll { $0.source.address == source.address }
    }

    /// Returns the source if it is current.
    private mutating func take(_ result: Result<BackupSource.Standing, any Error>, at place: Int) throws
        -> BackupSource?
    {
        guard let source = sources[place].take() else { return nil }
        switch result {
        case .success(.current): return source
        case .success(.unproved(let status)): unproved.append((source, status))
        case .failure(let error as HoldfastError): note(error, of: source)
        case .failure(let error): throw error
        }
        return nil
    }
}
