internal import Coordination
internal import MVCC

/// Work that has not advanced for too long.
struct Stall {
    var work: PendingWork
    /// The cluster time at which this member first saw it wait.
    var since: UInt64
    /// False for stalls that healthy clusters have too: a long job, and a consumer that runs only now and then.
    var isWarning: Bool
    /// How often a process has started the consumer since then.
    var starts = 0

    /// The kind of `ClusterHealth.Problem` that the stall is.
    var kind: String {
        switch work {
        case .handover: "handover"
        case .consumer: "consumer"
        case .hold: "holder"
        }
    }
}

/// Finds stalls. The state does not record the times of handovers, commits or breaks. So each member scans a part of
/// the state once a second, and compares it with its last scan.
///
/// Times are cluster time, which stands still in an outage. So an outage makes no work look stuck.
struct StallTracker {
    /// The maximum number of scan steps for each source and second.
    static let stepsMax = 250
    /// For each source: the waiting work that is followed, and the warnings and the notes that are kept.
    private static let followedMax = 10_000
    private static let keptMax = 250
    /// After this many starts at one offset, a consumer counts as failing at each start. A deployment or a cron job
    /// causes only one or two.
    private static let startsMin = 3
    /// A failing consumer counts as stopped after this time without a start. Kubernetes pauses for up to five minutes
    /// between restarts.
    private static let startPauseMax = 600 * second
    private static let second: UInt64 = 1_000_000_000

    private struct Sighting {
        var since: UInt64
        var holder: (token: Int64?, since: UInt64)
        var storedToken: Int64
        var starts: (count: Int, last: UInt64) = (0, 0)
    }

    /// Stalls with one subject have one cause, so only the first is kept.
    private enum Subject: Hashable {
        case owner(group: [UInt8], member: Revision)
        case stoppedGroup(Topic, [UInt8])
        case brokenLease(LeaseID?)
        case queue([UInt8]?)
        case work(PendingWork)
    }

    /// One search of a whole source.
    private struct Pass {
        var sightings: [PendingWork: Sighting] = [:]
        var subjects: Set<Subject> = []
        var warnings: [Stall] = []
        var notes: [Stall] = []
    }

    private struct Search {
        let source: PendingWork.Source
        var position: [UInt8]?
        var complete = Pass()
        var current = Pass()
    }

    private let limit: UInt64
    private var searches = PendingWork.Source.allCases.map { Search(source: $0) }

    /// - Parameter milliseconds: for how long work may wait; 0 for any time.
    init(after milliseconds: Int) { limit = UInt64(milliseconds) * 1_000_000 }

    /// The stalls found by the last complete passes, warnings first. Some may have advanced since.
    var stalls: [Stall] { searches.flatMap(\.complete.warnings) + searches.flatMap(\.complete.notes) }

    mutating func advance(on state: CoordinationState, at now: UInt64, steps: Int = stepsMax) {
        guard limit > 0 else { return }
        for index in searches.indices {
            let page = state.search(searches[index].source, from: searches[index].position, steps: steps)
            for work in page.candidates {
                guard let status = state.status(of: work) else { continue }
                Self.record(work, status, in: &searches[index], at: now, limit: limit)
            }
            searches[index].position = page.next
            guard page.next == nil else { continue }
            searches[index].complete = searches[index].current
            searches[index].current = Pass()
        }
    }

    private static func record(
        _ work: PendingWork, _ status: PendingWork.Status, in search: inout Search, at now: UInt64, limit: UInt64
    ) {
        guard search.current.sightings.count < followedMax else { return }
        let key = work
        var sighting =
            search.complete.sightings[key]
            ?? Sighting(since: now, holder: (status.holder?.token, now), storedToken: status.storedToken)
        if sighting.holder.token != status.holder?.token { sighting.holder = (status.holder?.token, now) }
        if sighting.storedToken != status.storedToken {
            (sighting.storedToken, sighting.starts) = (status.storedToken, (sighting.starts.count + 1, now))
        }
        search.current.sightings[key] = sighting
        guard let stall = stall(of: work, status, sighting, at: now, limit: limit),
            (stall.isWarning ? search.current.warnings : search.current.notes).count < keptMax,
            search.current.subjects.insert(subject(of: stall, status)).inserted
        else { return }
        if stall.isWarning { search.current.warnings.append(stall) } else { search.current.notes.append(stall) }
    }

    private static func stall(
        of work: PendingWork, _ status: PendingWork.Status, _ sighting: Sighting, at now: UInt64, limit: UInt64
    ) -> Stall? {
        // A partition of a consumer group commits past the messages of the others only after as many seconds as there
        // are partitions.
        let limit = limit + UInt64(status.share?.partitions ?? 0) * second
        func age(_ time: UInt64) -> UInt64 { now - min(time, now) }
        guard age(sighting.since) >= limit else { return nil }
        var stall = Stall(work: work, since: sighting.since, isWarning: true)
        switch work {
        case .handover: break
        case .hold(_, let isBroken): stall.isWarning = isBroken
        case .consumer:
            if sighting.starts.count >= startsMin, age(sighting.starts.last) < startPauseMax {
                stall.starts = sighting.starts.count
            } else if status.holder == nil {
                stall.isWarning = false
            } else if age(sighting.holder.since) < limit {
                return nil
            }
        }
        return stall
    }

    private static func subject(of stall: Stall, _ status: PendingWork.Status) -> Subject {
        switch stall.work {
        case .handover(let group, _, let owner, _): .owner(group: group, member: owner)
        case .consumer(let topic, _, _) where !stall.isWarning:
            status.share.map { .stoppedGroup(topic, $0.group) } ?? .work(stall.work)
        case .hold(_, isBroken: true): .brokenLease(status.holder?.lease)
        case .hold(.item(let mark, _), _): .queue(PendingWork.item(ofMark: mark)?.queue)
        case .consumer, .hold: .work(stall.work)
        }
    }
}
