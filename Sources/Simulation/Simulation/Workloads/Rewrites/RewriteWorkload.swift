internal import Coordination
internal import Determinism
internal import MVCC
internal import Replica
internal import Storage
internal import StorageTestKit

/// Overwrites one key with markers, which the other clients compact. Makes members rewrite their files, and cuts their power meanwhile.
final class RewriteWorkload: Workload {
    enum Event {
        case write
        case rewrite
        /// Restarts the member if it has lost power by now, and otherwise cancels the power loss.
        case restart(Int)
    }

    private static let firstRequestID: UInt64 = 1 << 51
    private static let key = Array("~marker".utf8)
    /// A marker is this prefix and its number in two bytes. The prefix cannot be taken for the number of a key-value
    /// request.
    private static let markerStart = Array("MARK".utf8)
    /// Ends a marker. Without it, a marker that a file stores in two pieces could be read with a wrong number.
    private static let markerEnd = Array("ER".utf8)
    /// More disk operations than most rewrites have.
    private static let crashOperationsMax = 80

    unowned let world: World
    private var random: SplitMix64
    private var written: UInt16 = 0
    /// The revisions of the markers that were acknowledged.
    private var revisions: [UInt16: Revision] = [:]
    /// The compacted revision of each member when its last rewrite began.
    private var floors: [Int: Revision] = [:]
    private var finished: Set<Int> = []

    init?(_ world: World) {
        guard world.options.rewritesFiles else { return nil }
        self.world = world
        random = world.options.stream(named: "rewrites")
    }

    func begin() {
        world.routeResponses(from: Self.firstRequestID) { [unowned self] number, reply, _ in
            guard case .applied(let outcome) = reply, case .success = outcome.result else { return }
            revisions[UInt16(number)] = outcome.revision
        }
        schedule(.write, due: later(election))
        schedule(.rewrite, due: later(election))
    }

    func reserves(_ key: [UInt8]) -> Bool { key == Self.key }

    private var election: UInt64 { world.options.electionNanoseconds }

    func handle(_ event: Event) {
        if case .restart(let index) = event {
            members[index].crashPoint = nil
            return world.start(members[index])
        }
        guard !world.faults.isOver else { return }
        let up = members.filter { $0.isUp && !$0.isPaused }
        let member = up.isEmpty ? nil : random.pick(up)
        if case .write = event {
            schedule(.write, due: later(election / 2))
            if let member { writeMarker(at: member) }
        } else {
            schedule(.rewrite, due: later(election * random.within(1...8)))
            guard let member, beginRewrite(at: member), random.draw(below: 3) == 0,
                now + 3 * election < FaultPlan.firstNanoseconds + world.options.faultNanoseconds
            else { return }
            member.crashPoint = .afterOperations(random.draw(below: Self.crashOperationsMax))
            schedule(.restart(member.index), due: later(3 * election))
        }
    }

    private func writeMarker(at member: SimulatedMember) {
        written += 1
        let value = Self.markerStart + [UInt8(written >> 8), UInt8(written & 0xFF)] + Self.markerEnd
        let request = Request(
            id: RequestID(Self.firstRequestID + UInt64(written)),
            operation: .write(command: Command.put(PutOperation(key: Self.key, value: value)).encode()),
            deadline: Instant(
                nanoseconds: member.reading(at: now).nanoseconds + world.options.keyValue.timeoutNanoseconds))
        world.step(member, .requests([request]))
    }

    /// Returns false if a rewrite is already running.
    private func beginRewrite(at member: SimulatedMember) -> Bool {
        guard let process = member.process, !process.replica.isRewritingFiles else { return false }
        floors[member.index] = process.replica.state.view.compacted
        finished.remove(member.index)
        world.step(member, .rewriteFiles)
        return true
    }

    // MARK: Checks

    /// S21: the member's files contain only the last of the markers up to the compacted revision, also after a power
    /// loss.
    func checkFiles(of member: SimulatedMember) {
        finished.insert(member.index)
        // Damage can put old bytes anywhere.
        guard !member.wasDiskDamaged, let floor = floors[member.index],
            let kept = revisions.values.filter({ $0 <= floor }).max()
        else { return }
        if revisions.values.contains(where: { $0 < kept }) { world.marks.hit(.valuesErased) }
        for file in member.disk.image.files + member.disk.durableImage.files {
            guard let marker = Self.markers(in: file.contents).first(where: { revisions[$0] ?? kept < kept }) else {
                continue
            }
            return violate(
                .s21,
                "\(file.name) of m\(member.index + 1) has marker \(marker), which was compacted before its rewrite")
        }
    }

    private static func markers(in bytes: [UInt8]) -> [UInt16] {
        var (found, at) = ([UInt16](), 0)
        let (first, length) = (markerStart[0], markerStart.count)
        while at + length + 2 <= bytes.count {
            if bytes[at] == first, bytes[at...].starts(with: markerStart),
                bytes[(at + length + 2)...].starts(with: markerEnd)
            {
                found.append(UInt16(bytes[at + length]) << 8 | UInt16(bytes[at + length + 1]))
            }
            at += 1
        }
        return found
    }

    /// S21: every member finishes a rewrite while no client writes.
    func checkLiveness(of members: [SimulatedMember]) {
        let running = members.filter(\.isUp)
        var begun: Set<Int> = []
        let isDone = world.run(nanoseconds: Self.electionsUntilRewritten * election) {
            for member in running where !finished.contains(member.index) || !begun.contains(member.index) {
                if beginRewrite(at: member) { begun.insert(member.index) }
            }
            return running.allSatisfy { finished.contains($0.index) && begun.contains($0.index) }
        }
        guard world.violations.isEmpty, !isDone else { return }
        violate(.s21, "a rewrite does not end in the liveness phase:\n\(world.memberSummary)")
    }

    /// Snapshots in small pieces take long on a slow disk.
    private static let electionsUntilRewritten: UInt64 = 2_000

    /// The key-value workload checks that nothing was lost.
    func check(against reference: ReferenceState) {}
}
