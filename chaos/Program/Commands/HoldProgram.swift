internal import Holdfast
internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The hidden command `hold`: a client of the workload `lock` in a separate process. It writes events to standard output until it is killed.
enum HoldProgram {
    static func run(_ arguments: [String]) -> Int32 {
        guard let flags = HolderFlags(arguments) else {
            Terminal.write("\(HolderFlags.command) is an internal command\n", to: .error)
            return CommandError.usageCode
        }
        Task {
            do {
                try await HoldfastClient.connected(to: flags.endpoints) { client in
                    await LockHolder(flags, client).run()
                }
            } catch {
                Terminal.write("\(error)\n", to: .error)
            }
        }
        while true { Clocks.sleep(.seconds(60)) }
    }
}
