internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Starts copies of running members' data directories, like cloned virtual machines, and waits until all copies have exited on their own.
final class StartedCopies: OperatorAction {
    private struct Copy {
        var member: Int
        var process: ChildProgram
        var path: String
    }

    /// The time limit in nanoseconds for a copy to exit. It waits ten seconds after the first rejection, and may be unable to reach the members that
    /// reject it.
    private static let timeLimit: UInt64 = 120_000_000_000

    private let cluster: ChaosCluster
    private let started = Clocks.monotonic()
    private var copies: [Copy] = []

    init(of members: [Int], _ cluster: ChaosCluster) throws(SystemError) {
        self.cluster = cluster
        for member in members {
            let path = cluster.copyPath(of: member)
            try cluster.copyData(of: member, to: path)
            copies.append(Copy(member: member, process: try cluster.startCopy(of: member, in: path), path: path))
        }
    }

    /// Returns two neighbours in a circle, or all members if there are fewer.
    static func pair(of members: [Int], choice: UInt64) -> [Int] {
        guard members.count > 2 else { return members }
        let first = Int(choice % UInt64(members.count))
        return [members[first], members[(first + 1) % members.count]].sorted()
    }

    func tick() throws(SystemError) -> OperatorActionProgress {
        let isLate = Clocks.monotonic() - started > Self.timeLimit
        var running: [Copy] = []
        for copy in copies {
            let ending = try copy.process.poll()
            if ending == nil, !isLate {
                running.append(copy)
                continue
            }
            if ending == nil { try copy.process.kill() }
            try evaluate(copy, exitCode: ending.map(ChaosCluster.exitCode))
        }
        copies = running
        return copies.isEmpty ? .done : .going
    }

    private func evaluate(_ copy: Copy, exitCode: Int?) throws(SystemError) {
        let log = try File.open(copy.process.logPath, .read).readAll(bytesMax: Self.logBytesMax)
        if let problem = CopyEnding.problem(exitCode: exitCode, log: String(decoding: log, as: UTF8.self)) {
            cluster.remark("the copy of m\(copy.member) \(problem)")
        } else {
            try DataDirectory(copy.path).suffer(.emptied(names: 0))
        }
    }

    private static let logBytesMax = 16 << 20
}
