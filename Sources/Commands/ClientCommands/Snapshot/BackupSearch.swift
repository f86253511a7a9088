#if Mutations
    internal import Mutations
#endif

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
    var failures: [String] = []

    init(_ options: ClientOptions, ignoresAlarm: Bool, of cluster: ClusterIdentity?) throws {
        (self.ignoresAlarm, self.cluster) = (ignoresAlarm, cluster)
        sources = try BackupSource.all(of: options, failures: &failures)
    }

    /// The next source that proves to be current; nil when all probes have ended.
    mutating func nextCurrent() async throws -> BackupSource? {
        #if Mutations
            if let first = sources.first ?? nil, hasMutation(.backupFromStaleMember) {
                sources[0] = nil
                return first
            }
        #endif
        return try await withThrowingTaskGroup(of: Event.self) { [ignoresAlarm, cluster] group in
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
                            return .probed(
                                place: place, .success(try await source.probe(ignoresAlarm: ignoresAlarm, of: cluster)))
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

    /// Returns the source if it is current.
    private mutating func take(_ result: Result<BackupSource.Standing, any Error>, at place: Int) throws
        -> BackupSource?
    {
        guard let source = sources[place].take() else { return nil }
        switch result {
        case .success(.current): return source
        case .success(.unproved(let status)): unproved.append((source, status))
        case .failure(let error as HoldfastError): failures.append(source.describe(error))
        case .failure(let error): throw error
        }
        return nil
    }
}
