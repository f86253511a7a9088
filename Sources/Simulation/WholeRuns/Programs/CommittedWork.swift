internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation
internal import Workloads

/// Compares the work that the history has as completed or committed with the work that programs have done.
struct CommittedWork: Sendable {
    /// An item, or the revisions or offsets that one program has got.
    private enum Piece: Hashable {
        case item(String)
        case change(Int64)
        case snapshot(Int64)
        case message(Int64)
    }

    private static let items = Array("\(ProgramWorkload.name)-queue/".utf8)
    private static let source = Array("\(ProgramWorkload.name)-source".utf8)
    private static let position = FeedPosition.prefix + ProgramWorkload.name.utf8
    private static let consumer = Coordination.Topic(Array(ProgramWorkload.name.utf8))?.key(
        ofConsumer: Array("\(ProgramWorkload.name)-consumer".utf8))

    private let runs = Guarded<[(program: SimulatedProgram, pieces: [Piece])]>([])
    /// The last revision that was checked, and the changes of the feed that are not committed by then.
    private let progress = Guarded((revision: Int64(0), changes: [Int64]()))

    func add(_ program: SimulatedProgram, input: [UInt8]) {
        let variables = program.variables
        var pieces = variables["HOLDFAST_ITEM"].map { [Piece.item($0)] } ?? []
        if let first = variables["HOLDFAST_OFFSET"].flatMap({ Int64($0.prefix(while: \.isNumber)) }),
            variables["HOLDFAST_PARTITION"] == nil
        {
            pieces = input.split(separator: UInt8(ascii: "\n")).indices.map { .message(first + Int64($0)) }
        } else if variables["HOLDFAST_FEED_STEP"] == "snapshot" {
            pieces = [.snapshot(variables["HOLDFAST_REVISION"].flatMap { Int64($0) } ?? 0)]
        } else if variables["HOLDFAST_FEED_STEP"] == "changes" {
            let events = CommandOutput(.json, code: 0, output: input, errors: [], isStream: true)
            pieces = events.column("kv.mod_revision", of: "").compactMap { Int64($0).map(Piece.change) }
        }
        runs.change { [pieces] in $0.append((program, pieces)) }
    }

    /// Work that is committed although no program has succeeded with it. No fault explains that.
    func findLoss(in keys: KeyVersions) -> String? {
        let done = Set(runs.value.filter { $0.program.mayCountAsDone }.flatMap(\.pieces))
        var snapshot: Int64 = 0
        for case .snapshot(let revision) in done { snapshot = max(snapshot, revision) }
        var (last, open): (Int64, [Int64]) = progress.value
        defer { progress.change { [last, open] in $0 = (last, open) } }
        while last < keys.last {
            last += 1
            for change in keys.changes(at: last) {
                let (key, isPut) = (change.current.key, change.kind == .put)
                var committed: [Piece] = []
                if key == Self.source {
                    open.append(last)
                } else if !isPut, key.starts(with: Self.items) {
                    committed = [.item(Array(key.dropFirst(Self.items.count)).string)]
                } else if isPut, key == Self.position, let position = FeedPosition.revision(in: change.current.value) {
                    committed = open.filter { $0 <= position && $0 > snapshot }.map(Piece.change)
                    open.removeAll { $0 <= position }
                } else if isPut, key == Self.consumer {
                    committed = stride(from: 1, to: change.current.consumerOffset, by: 1).map(Piece.message)
                }
                if let piece = committed.first(where: { !done.contains($0) }) {
                    return "revision \(last) commits \(piece), with which no program has succeeded"
                }
            }
        }
        return nil
    }

    /// Work of this program that is not committed.
    func findUncommitted(of program: SimulatedProgram, in keys: KeyVersions) -> String? {
        func stored(_ key: [UInt8]?) -> MVCC.KeyValue? { keys[key ?? [], at: keys.last] }
        let position = stored(Self.position).flatMap { FeedPosition.revision(in: $0.value) } ?? 0
        return runs.value.first { $0.program === program }?.pieces.first { piece in
            switch piece {
            case .item(let id): stored(Self.items + id.utf8) != nil
            case .change(let revision): position < revision
            case .message(let offset): stored(Self.consumer)?.consumerOffset ?? 0 <= offset
            // A snapshot is committed after its last page.
            case .snapshot: false
            }
        }.map { "\($0)" }
    }
}
