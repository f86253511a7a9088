internal import ClientCore

/// Plays every sequence of events against the positions and rules of the relay and `make-mirror`, between two modelled clusters.
///
/// After each event the source gets a write, the copy runs until it has caught up or stops, and the source gets a write that stays unread.
package enum CopySequences {
    package enum Side: Sendable { case source, destination }

    package enum Event: Equatable, Sendable {
        case restore(Side), setBack(Side), move(Side), rebuild(Side)
        /// Deletes the topic, or all keys.
        case deletion(Side)
        /// The retention of a topic, or a compaction.
        case trimming(Side)
        case deletedPosition
        /// The operator does what the error says.
        case reset
        case turn
        case turnWithoutReset
    }

    package static let commonEvents: [Event] =
        [Side.source, .destination].flatMap { [.restore($0), .setBack($0), .deletion($0), .trimming($0)] } + [
            .deletedPosition, .reset, .turn, .turnWithoutReset,
        ]
    package static let allEvents: [Event] =
        commonEvents + [Side.source, .destination].flatMap { [.move($0), .rebuild($0)] }

    package struct Report: Sendable {
        package var sequences = 0
        /// The number of sequences at whose end the copy has stopped.
        package var stopped = 0
        package var violation: String?
    }

    /// Plays all sequences of at most `length` events that begin with `first`, with backups of three ages.
    package static func search(_ events: [Event], length: Int, beginningWith first: [Event] = []) -> Report {
        var report = Report()
        for age in [1, 2, Int.max] {
            Search<RelayModel>(events: events, length: length, first: first, age: age).run(&report)
            Search<MirrorModel>(events: events, length: length, first: first, age: age).run(&report)
        }
        return report
    }

    /// Searches one of 256 parts. Together they have all sequences of six common events, and all of five events that
    /// include moves and rebuilds.
    package static func search(part: Int) -> Report {
        let first = [allEvents[part % allEvents.count], allEvents[part / allEvents.count % allEvents.count]]
        // Short sequences come first, because they explain a violation best.
        var searches = (1...3).map { (allEvents, $0, [Event]()) } + [(allEvents, 5, first)]
        if first.allSatisfy(commonEvents.contains) { searches.append((commonEvents, 6, first)) }
        var total = Report()
        for (events, length, first) in searches where total.violation == nil {
            let report = search(events, length: length, beginningWith: first)
            total = Report(
                sequences: total.sequences + report.sequences, stopped: total.stopped + report.stopped,
                violation: report.violation)
        }
        return total
    }
}

/// The data of a modelled cluster, and the copy that reads and writes it.
protocol CopyModel {
    typealias Site = ModelSite<Self>

    init()

    /// A write of a client. Its ID is one bit.
    static func write(_ id: UInt64, at site: inout Site)
    static func deleteData(at site: inout Site)
    static func trim(_ site: inout Site)
    /// What a restore does to the data, after it has raised the revision.
    static func restore(_ site: inout Site)
    /// Deletes the copy's position. The origin of the data so far is then unknown, so the checker allows an opposite
    /// copy to copy it back.
    mutating func deletePosition()

    static func run(from source: Site, to destination: inout Site) throws(ReaderStop)
    static func reset(after stop: ReaderStop?, from source: Site, to destination: inout Site)
    static func startAfterLastCopy(from source: Site, to destination: inout Site)
    /// A violation in the destination, if there is one.
    static func violation(from source: Site, to destination: Site, hasCaughtUp: Bool) -> String?
}

/// A cluster that knows each state that it has had.
struct ModelSite<Data: CopyModel> {
    private struct Timeline {
        var id: Int
        var lastRevision: Int64
        var endsWithRestore: Bool
    }

    var data = Data()
    private(set) var revision: Int64 = 1
    private var origin: Int
    private var history: Int
    private var timeline: Int
    private var earlier: [Timeline] = []

    init(id: Int) { (origin, history, timeline) = (id, id, id) }

    var cursor: String { "\(history)-\(timeline)-\(revision)-\(origin)" }

    mutating func advance() -> Int64 {
        revision += 1
        return revision
    }

    /// - Parameter id: higher than all earlier ones.
    mutating func begin(_ event: CopySequences.Event, id: Int) {
        let isRestore = if case .restore = event { true } else { false }
        earlier.append(Timeline(id: timeline, lastRevision: revision, endsWithRestore: isRestore))
        timeline = id
        if case .setBack = event { return }
        history = id
        guard isRestore else { return }
        revision = Int64(id) * 100
        Data.restore(&self)
    }

    func answer(to cursor: String) -> ReaderStop.Source {
        var numbers: (Int, Int, Int, Int) = (0, 0, 0, 0)
        for byte in cursor.utf8 {
            numbers =
                byte == UInt8(ascii: "-")
                ? (numbers.1, numbers.2, numbers.3, 0)
                : (numbers.0, numbers.1, numbers.2, 10 * numbers.3 + Int(byte - UInt8(ascii: "0")))
        }
        let (seenTimeline, seenRevision) = (numbers.1, Int64(numbers.2))
        guard seenTimeline != timeline else { return seenRevision <= revision ? .continues : .diverged }
        guard let index = earlier.firstIndex(where: { $0.id == seenTimeline }),
            seenRevision <= earlier[index].lastRevision || earlier[index].endsWithRestore
        else { return .diverged }
        return earlier[index...].contains(where: \.endsWithRestore) ? .restored : .continues
    }
}

private struct Search<Data: CopyModel> {
    typealias Event = CopySequences.Event

    private struct World {
        var source = ModelSite<Data>(id: 1)
        var destination = ModelSite<Data>(id: 2)
        var isTurned = false
        var stop: ReaderStop?
        var nextWrite: UInt64 = 1

        mutating func write() {
            Data.write(nextWrite, at: &source)
            nextWrite <<= 1
        }

        mutating func run() {
            stop = nil
            do throws(ReaderStop) { try Data.run(from: source, to: &destination) } catch { stop = error }
        }

        subscript(side: CopySequences.Side) -> ModelSite<Data> {
            get { side == .source ? source : destination }
            set { if side == .source { source = newValue } else { destination = newValue } }
        }
    }

    let events: [Event]
    let length: Int
    let first: [Event]
    /// A backup or a copy of the disks is from before this many runs of the copy.
    let age: Int

    func run(_ report: inout CopySequences.Report) {
        var (world, backups, path) = (World(), [World](), [Event]())
        backups.append(world)
        world.write()
        world.run()
        world.write()
        extend(world, &backups, &path, &report)
    }

    private func extend(
        _ before: World, _ backups: inout [World], _ path: inout [Event], _ report: inout CopySequences.Report
    ) {
        guard path.count < length else { return }
        for event in path.count < first.count ? [first[path.count]] : events where report.violation == nil {
            var world = before
            path.append(event)
            apply(event, to: &world, backup: backups[max(backups.count - age, 0)], id: path.count + 2)
            world.write()
            backups.append(world)
            world.run()
            report.sequences += 1
            if world.stop != nil { report.stopped += 1 }
            if let finding = check(world, after: event, before) {
                let steps = path.map { "\($0)".split(separator: "(").map { $0.split(separator: ".").last ?? "" } }
                let names = steps.map { $0.joined(separator: "(") }.joined(separator: ", ")
                report.violation = "\(Data.self), backups of age \(age), after \(names): \(finding)"
            }
            world.write()
            extend(world, &backups, &path, &report)
            backups.removeLast()
            path.removeLast()
        }
    }

    private func apply(_ event: Event, to world: inout World, backup: World, id: Int) {
        switch event {
        case .restore(let side), .setBack(let side):
            let isSameWay = backup.isTurned == world.isTurned
            world[side] = (side == .source) == isSameWay ? backup.source : backup.destination
            world[side].begin(event, id: id)
        case .move(let side): world[side].begin(event, id: id)
        case .rebuild(let side): world[side] = ModelSite(id: id)
        case .deletion(let side): Data.deleteData(at: &world[side])
        case .trimming(let side):
            if side == .source { world.write() }
            Data.trim(&world[side])
        case .deletedPosition: world.destination.data.deletePosition()
        case .reset:
            // Each reset may accept only one reason for a stop: a restore, deleted messages, a deleted target, a circle.
            for _ in 0..<4 {
                Data.reset(after: world.stop, from: world.source, to: &world.destination)
                world.run()
                if world.stop == nil { break }
            }
        case .turn, .turnWithoutReset:
            (world.source, world.destination, world.isTurned) = (world.destination, world.source, !world.isTurned)
            if event == .turn { Data.startAfterLastCopy(from: world.source, to: &world.destination) }
        }
    }

    private func check(_ world: World, after event: Event, _ before: World) -> String? {
        let mustRun =
            switch event {
            case .reset, .turn: true
            case .move, .trimming(.destination): before.stop == nil
            case .restore, .setBack, .rebuild, .deletion, .trimming, .deletedPosition, .turnWithoutReset: false
            }
        if mustRun, let stop = world.stop { return "the copy stops without a cause (\(stop))" }
        return Data.violation(from: world.source, to: world.destination, hasCaughtUp: world.stop == nil)
    }
}
