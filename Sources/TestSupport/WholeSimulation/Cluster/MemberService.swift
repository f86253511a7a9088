internal import LinuxSystem
internal import Observability
internal import Server
internal import ServerConfiguration
internal import Simulation

/// `holdfast serve` on its machine.
final class MemberService: Service {
    var features: MemberFeatures
    /// Whether its disk may have returned an error to the current process.
    var hadDiskFault = false
    /// The number of disk faults that have not ended.
    var diskFaults = 0
    private let cluster: String

    static let peerPort: UInt16 = 2380
    private static let directory = "data"

    init(on machine: Machine, among all: [Machine], _ features: MemberFeatures, in world: WholeWorld) {
        self.features = features
        cluster = all.map { "\($0.name)=http://\($0.name):\(Self.peerPort)" }.joined(separator: ",")
        super.init(on: machine, in: world)
        machine.root.children[Self.directory] = data
    }

    let data = Folder()

    var endpoint: String { "\(machine.host):2379" }

    private var arguments: [String] {
        let election = world.options.electionNanoseconds / 1_000_000
        return [
            "--name=\(machine.name)", "--data-dir=/\(Self.directory)", "--initial-cluster=\(cluster)",
            "--listen-client-urls=http://\(endpoint)", "--advertise-client-urls=http://\(endpoint)",
            "--listen-peer-urls=http://\(machine.host):\(Self.peerPort)",
            "--initial-advertise-peer-urls=http://\(machine.name):\(Self.peerPort)",
            "--election-timeout=\(election)", "--heartbeat-interval=\(election / 10)", "--bcrypt-cost=4",
        ] + features.flags
    }

    override func run(in process: SimulatedProcess) {
        let parsed = ServerSettings.parse(arguments: arguments)
        guard case .run(let settings, _) = parsed else { return kernel.violate(.test, "\(machine.name): \(parsed)") }
        hadDiskFault = diskFaults > 0
        let (kernel, name) = (kernel, machine.name)
        let log = Logger(component: name, level: kernel.trace.listener == nil ? .error : .info, now: { 0 }) { line in
            guard !process.isDead else { return }
            // Without the time of day and the end of the line.
            kernel.log(name + String(decoding: line.drop { $0 != UInt8(ascii: " ") }.dropLast(), as: UTF8.self))
        }
        process.startThread { [self] in
            let failure = ServeProgram.serve(settings, log: log, limits: features.limits)
            guard !process.isDead else { return }
            if let failure {
                kernel.log("\(name) exits with \(failure.code): \(failure.message)")
                kernel.counters[.failedStarts] += 1
                world.note(.failed, machine)
                if !hadDiskFault { kernel.violate(.v5, "\(name) stopped although its disk works: \(failure.message)") }
            }
            kill()
            startSoon()
        }
    }
}
