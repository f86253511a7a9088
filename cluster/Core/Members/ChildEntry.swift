internal import LinuxSystem

/// The hidden commands with which a program starts itself as a child process: as a member of its cluster, or as a client.
///
/// `PROGRAM COMMAND --end-with=PID FLAG…`: the child asks the kernel to kill it when its parent PID ends. So members, even paused ones,
/// never outlive a supervisor that was killed. The other flags are those of the child.
public enum ChildEntry {
    /// The command that runs a member.
    public static let serve = "serve"
    private static let parentFlag = "--end-with="

    /// The arguments for starting this program as its own child.
    static func arguments(_ command: String, _ flags: [String]) -> [String] {
        [command, "\(parentFlag)\(ThisProcess.id)"] + flags
    }

    /// Runs the child's code and returns its exit code.
    ///
    /// - Parameters:
    ///   - arguments: the arguments after the command.
    ///   - body: receives the child's own flags.
    public static func run(_ arguments: [String], _ body: ([String]) -> Int32) -> Int32 {
        guard let first = arguments.first, first.hasPrefix(parentFlag) else { return body(arguments) }
        guard let parent = Int32(first.dropFirst(parentFlag.count)), parent > 0 else {
            Terminal.write("\(first): a process number is allowed\n", to: .error)
            return CommandError.usageCode
        }
        guard ThisProcess.endWithParent(pid: parent) else {
            Terminal.write("process \(parent), which started this program, has ended\n", to: .error)
            return CommandError.rejectedCode
        }
        return body(Array(arguments.dropFirst()))
    }
}
