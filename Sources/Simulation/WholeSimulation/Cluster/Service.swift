internal import Determinism
internal import Holdfast
internal import Simulation
internal import StorageTestKit

/// A program on its machine, which is started again when it ends, as by a service manager.
class Service {
    unowned let world: WholeWorld
    let machine: Machine
    /// The number of faults that keep it from starting.
    var holds = 0
    private(set) var starts = 0

    init(on machine: Machine, in world: WholeWorld) { (self.machine, self.world) = (machine, world) }

    final var kernel: Kernel { world.kernel }

    /// Nil if the program is down.
    final var process: SimulatedProcess? { machine.process.flatMap { $0.isDead ? nil : $0 } }

    /// Runs the program in a new process.
    func run(in process: SimulatedProcess) {}

    final func start() {
        guard holds == 0, process == nil else { return }
        kernel.counters[.starts] += 1
        starts += 1
        run(in: world.start(on: machine))
    }

    /// Starts the program after a second, unless a fault holds it then.
    final func startSoon() { kernel.schedule(after: .seconds(1)) { [weak self] in self?.start() } }

    final func kill() {
        guard let process else { return }
        world.note(.ended, machine)
        process.kill()
    }

    final func losePower() {
        if process != nil { world.note(.ended, machine) }
        kernel.counters[.powerLosses] += 1
        var random = SplitMix64(seed: kernel.random.next())
        if machine.losePower(random.pick([.losesAll, .keepsAll, .tears, .tears]), using: &random) {
            kernel.counters[.tornWrites] += 1
        }
    }
}

/// A program that uses the client library. Unchecked `Sendable`: only the kernel's thread uses it.
final class ClientService: Service, @unchecked Sendable {
    private let body: @Sendable (HoldfastClient) async throws -> Void

    init(on machine: Machine, in world: WholeWorld, _ body: @escaping @Sendable (HoldfastClient) async throws -> Void) {
        self.body = body
        super.init(on: machine, in: world)
    }

    override func run(in process: SimulatedProcess) {
        world.launch(in: process) { [self, world] in
            do {
                try await world.withClient(body)
                guard !process.isDead else { return }
                // The program has finished, so it is not restarted.
                holds += 1
            } catch let error as HoldfastError where error.kind == .unavailable || error.kind == .lost {
                guard !process.isDead else { return }
                world.log("exits: \(error)")
                startSoon()
            } catch {
                return world.violate(.test, "process \(machine.name) threw: \(error)")
            }
            kill()
        }
    }
}
