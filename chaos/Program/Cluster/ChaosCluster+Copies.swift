internal import CFaultInjection
internal import FaultyNetwork
internal import LinuxSystem
internal import LocalCluster

/// Copies of the members' data directories.
extension ChaosCluster {
    /// Returns a new path for a copy, next to the member's own directory.
    func copyPath(of member: Int) -> String {
        copyCount += 1
        return "\(dataPath(of: member))-copy\(copyCount)"
    }

    /// Copies all files at one point in time, like a snapshot of a virtual machine.
    func copyData(of member: Int, to path: String) throws(SystemError) {
        try standingStill(member) { () throws(SystemError) in try DataDirectory(dataPath(of: member)).copy(to: path) }
    }

    /// Starts a copy like the member itself, on separate ports. The copy has no fault injection, because its records refer to the member's own files.
    func startCopy(of member: Int, in path: String) throws(SystemError) -> ChildProgram {
        var launch = launches[member - 1]
        launch.arguments += layout.copyFlags(for: layout.members[member - 1], dataDirectory: path)
        launch.environment[FAULTY_KERNEL_VARIABLE] = nil
        launch.logPath = "\(path).log"
        var copy: ChildProgram?
        let start = { () throws(SystemError) in
            let process = try ChildProgram(name: "m\(member)-copy", launch)
            copy = process
            return process.pid
        }
        if let network { try network.settle(at: member, start) } else { _ = try start() }
        guard let copy else { throw SystemError(.noSuchProcess, call: "start", subject: path) }
        return copy
    }
}
