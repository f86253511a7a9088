internal import ChaosCore
internal import LinuxSystem
internal import LocalCluster

/// How to start the user's program and the program of `--check`.
struct UserCommands {
    let program: [String]
    let check: [String]?
    private let environment: [String: String]

    /// Fails if a program does not exist, so that no run is wasted.
    init(_ options: RunOptions, _ environment: [String: String]) throws(CommandError) {
        func find(_ name: String) throws(CommandError) -> String {
            if let path = ProgramPath.find(name, in: environment) { return path }
            let isFile = (try? FileStamp(of: name)) != nil
            let hint = !isFile ? "" : name.contains("/") ? "; try chmod +x" : "; for the file here, write ./\(name)"
            throw .usage("\(name) is not an executable program\(hint)")
        }
        program = [try find(options.program[0])] + options.program.dropFirst()
        check = try options.check.map { (text) throws(CommandError) in
            let isCommand = text.contains(where: " \n;|&<$".contains) && ProgramPath.find(text, in: environment) == nil
            return isCommand ? ["/bin/sh", "-c", text] : [try find(text)]
        }
        // The user's settings for other clusters would not work with this one.
        self.environment = environment.filter { name, _ in
            !["HOLDFAST_", "ETCDCTL_"].contains { prefix in
                ["USER", "PASSWORD", "CACERT", "CERT", "CERT_KEY", "KEY", "FENCE", "DISCOVERY_SRV"].contains {
                    prefix + $0 == name
                }
            }
        }
    }

    /// - Parameter shared: the directory that all copies share.
    func launch(
        _ command: [String], endpoints: [SocketAddress], copy: Int, shared: String, logPath: String
    ) -> ChildProgram.Launch {
        let list = endpoints.map(\.description).joined(separator: ",")
        let variables = [
            "HOLDFAST_ENDPOINTS": list, "ETCDCTL_ENDPOINTS": list, "CHAOS_COPY": "\(copy)", "CHAOS_DIRECTORY": shared,
            // Otherwise Python collects what it prints to a file, and the times of its lines are lost.
            "PYTHONUNBUFFERED": "1",
        ]
        return ChildProgram.Launch(
            program: command[0], arguments: Array(command.dropFirst()),
            environment: environment.merging(variables) { $1 },
            logPath: logPath)
    }
}
