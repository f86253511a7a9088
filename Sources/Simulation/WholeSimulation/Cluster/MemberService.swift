internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Server
internal import ServerConfiguration
internal import Services
internal import Simulation
internal import Storage
internal import StorageTestKit

/// `holdfast serve` on its machine. Unchecked `Sendable`: only the kernel's thread uses it.
final class MemberService: Service, @unchecked Sendable {
    var features: MemberFeatures
    /// The model of the member's cluster.
    var model: ClusterModel?
    /// The last entry of the log from which it has forced a new cluster, as its warning says.
    nonisolated(unsafe) private(set) var forcedEntry: (index: UInt64, term: UInt64)?
    /// Whether its disk may have returned an error to the current process.
    var hadDiskFault = false
    /// The number of disk faults that have not ended.
    var diskFaults = 0
    /// Whether it may lose its data, and may fail to start until it is replaced.
    var isDispensable = false
    var isBeingReplaced = false
    /// Whether it was added to the running cluster.
    var joins = false
    var token = "first"
    /// The name in its flags. A copy has that of its original.
    var name: String
    /// Whether it is a copy or will be removed, and so may end with an error.
    var isTemporary = false
    /// The member's usage of its tables for calls, updated every second.
    var usage: [TableUsage] = []
    /// The machines in its `--initial-cluster`.
    var cluster: [String]

    static let peerPort: UInt16 = 2380
    private static let directory = "data"

    init(
        on machine: Machine, among all: [Machine], _ features: MemberFeatures, _ model: ClusterModel?,
        in world: WholeWorld
    ) {
        (self.features, self.model, name) = (features, model, machine.name)
        cluster = all.map(\.name)
        super.init(on: machine, in: world)
        wipe()
    }

    /// The folder of its files.
    var data: Folder { machine.root.children[Self.directory]?.children["member"] ?? Folder() }

    func wipe() {
        let directory = Folder()
        directory.children["member"] = Folder()
        machine.root.children[Self.directory] = directory
    }

    func deleteFolder() { machine.root.children[Self.directory]?.children["member"] = Folder() }

    /// The member's parsed settings, with its data directory below `root`.
    func settings(below root: String = "") -> ServerSettings? {
        let parsed = ServerSettings.parse(arguments: ["--data-dir=\(root)/\(Self.directory)"] + arguments)
        if case .run(let settings, _) = parsed { return settings }
        kernel.violate(.test, "\(machine.name): \(parsed)")
        return nil
    }

    var endpoint: String { "\(machine.host):2379" }

    var peerURL: String { "http://\(name):\(Self.peerPort)" }

    /// Damages the disk, but not the last log segment, at whose end a member cannot tell damage from a torn write.
    func damageDisk(_ random: inout SplitMix64, in chosen: FileRoles? = nil) {
        let (before, roles) = (data.disk, chosen ?? random.pick([.log, .log, .snapshot, .identity] as [FileRoles]))
        let kind = roles == .log ? random.pick([.bitFlipped, .sectorZeroed]) : random.pick(DiskDamage.Kind.allCases)
        guard let damage = data.disk.damage(kind, in: roles, using: &random) else { return }
        let last = before.fileNames.last { $0.rawValue.hasPrefix("wal-") }
        guard damage.file != last, damage.target != last || last == nil else { return data.disk = before }
        kernel.counters[.damages] += 1
        kernel.log("\(machine.name) is damaged: \(damage)")
    }

    private var arguments: [String] {
        let election = world.options.electionNanoseconds / 1_000_000
        let cluster = cluster.map { "\($0)=http://\($0):\(Self.peerPort)" }.joined(separator: ",")
        return [
            "--name=\(name)", "--initial-cluster=\(cluster)", "--initial-cluster-token=\(token)",
            "--listen-client-urls=http://\(endpoint)", "--advertise-client-urls=http://\(endpoint)",
            "--listen-peer-urls=http://\(machine.host):\(Self.peerPort)",
            "--initial-advertise-peer-urls=\(peerURL)", "--initial-cluster-state=\(joins ? "existing" : "new")",
            "--election-timeout=\(election)", "--heartbeat-interval=\(election / 10)", "--bcrypt-cost=4",
            "--leader-priority=\(features.priority(ofMember: machine.node.position))",
        ] + features.arguments
    }

    private func noteForcedEntry(in line: String) {
        func number(_ field: String) -> UInt64? {
            line.firstRange(of: " \(field)=").flatMap { UInt64(line[$0.upperBound...].prefix(while: \.isNumber)) }
        }
        if let index = number("last_index"), let term = number("last_term") { forcedEntry = (index, term) }
    }

    override func run(in process: SimulatedProcess) {
        // As the manual says, the operator removes the flag once it has taken effect.
        if data.disk.fileNames.contains(FileName("force-new-cluster.done")) {
            features.flags.removeAll { $0 == "--force-new-cluster" }
        }
        guard let settings = settings() else { return }
        hadDiskFault = diskFaults > 0
        let (kernel, name) = (kernel, machine.name)
        let isForced = features.flags.contains("--force-new-cluster")
        let log = Logger(
            component: name, level: kernel.trace.listener != nil ? .info : isForced ? .warn : .error, now: { 0 }
        ) { [unowned self] line in
            guard !process.isDead else { return }
            // Without the time of day and the end of the line.
            let text = String(decoding: line.drop { $0 != UInt8(ascii: " ") }.dropLast(), as: UTF8.self)
            if isForced { noteForcedEntry(in: text) }
            kernel.log(name + text)
        }
        process.startThread { [self] in
            var limits = features.limits
            limits.observeUsage = { [unowned self] in usage = $0 }
            MemberObserver(of: self, process).attach(to: &limits)
            let failure = ServeProgram.serve(settings, log: log, limits: limits)
            guard !process.isDead else { return }
            if let failure {
                kernel.log("\(name) exits with \(failure.code): \(failure.message)")
                kernel.counters[.failedStarts] += 1
                world.note(.failed, machine)
                if !hadDiskFault, isDispensable {
                    world.replace(self, throughLearner: true)
                } else if !hadDiskFault, !isTemporary {
                    kernel.violate(.v5, "\(name) stopped although its disk works: \(failure.message)")
                }
            }
            kill()
            startSoon()
        }
    }
}
