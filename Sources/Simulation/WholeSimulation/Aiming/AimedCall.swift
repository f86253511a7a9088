internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import Simulation

/// The points of one call, and what an aimed fault does at them. Unchecked `Sendable`: only the kernel's thread uses
/// it.
final class AimedCall: CallFaults, @unchecked Sendable {
    private let method: AnyMethod
    private let name: String
    private let conversation: Conversation
    private let source: AimedFaults
    /// The `CallShape` of the stream's last message.
    private var lastShape = ""

    /// How long a cut lasts. The longest exceeds the timeout of a request.
    private static let cutMilliseconds = [0, 0, 0, 300, 2_000, 5_500, 10_500]
    private static let pauseMilliseconds = [5, 30, 200, 200, 700, 1_500]
    /// Longer than any recovery takes.
    private static let recoveryTimeMax = Duration.seconds(200)

    init(_ method: AnyMethod, _ request: [UInt8], in conversation: Conversation, _ source: AimedFaults) {
        (self.method, self.conversation, self.source) = (method, conversation, source)
        name = "\(conversation.workload) \(method.name) \(CallShape.of(request: request, to: method))"
    }

    private var kernel: Kernel { conversation.process.kernel }

    func isCut(at point: CallPoint) -> Bool {
        var place = "its request"
        if case .response(let message) = point {
            let shape = CallShape.of(message)
            (place, lastShape) = ("its response \(lastShape)\(shape)", shape)
        } else if conversation.cut.isActive(at: kernel.now) {
            return true
        }
        guard let aim = source.aim(at: "\(name), \(place)", in: conversation, among: [.cut]) else { return false }
        let time = Duration.milliseconds(aim.chance.pick(Self.cutMilliseconds))
        conversation.cut = Conversation.Cut(by: aim, until: kernel.now + time)
        conversation.rest(after: time)
        if aim.chance.draw(below: 4) == 0 { resetConnections() }
        return true
    }

    private func resetConnections() {
        kernel.schedule(after: .zero) { [process = conversation.process] in
            for case let socket as SimulatedSocket in process.kernel.descriptors.all(of: process) { socket.reset() }
        }
    }

    func wait(at point: CallPoint) async {
        let place: String
        switch point {
        case .request: place = "before it"
        case .error: place = "after its error"
        case .response(let message):
            if method == .leaseGrant { source.noteGrant(message, to: conversation) }
            place = "after its response \(CallShape.of(message))"
        }
        let effects: [AimedEffect] = [.pause, .sessionLoss, .crash, .restore]
        guard let aim = source.aim(at: "\(name), \(place)", in: conversation, among: effects) else { return }
        let timeToLive = conversation.timeToLive ?? .seconds(3)
        switch aim.effect {
        case .pause:
            await conversation.pauseTask(for: .milliseconds(aim.chance.pick(Self.pauseMilliseconds)), aim)
        case .sessionLoss:
            conversation.renewalCut = Conversation.Cut(by: aim, until: kernel.now + timeToLive * 1.1)
            // Ends near the times at which the client gives up, the lease ends, and the next holder has worked.
            await conversation.pauseTask(for: timeToLive * aim.chance.within(50...160) / 100, aim)
        case .crash:
            hitProcess(for: timeToLive * aim.chance.within(30...160) / 100, aim)
            await conversation.pauseTask(for: .microseconds(1), aim)
        case .restore: await conversation.pauseTask(for: Self.recoveryTimeMax, aim, rests: false)
        case .cut: break
        }
    }

    /// Kills the process, freezes it, or holds back what it sends, so that its next request arrives late.
    private func hitProcess(for time: Duration, _ aim: AimedFaults.Aim) {
        let (client, process, world) = (conversation.client, conversation.process, conversation.client.world)
        var undo: (() -> Void)?
        switch aim.chance.draw(below: 3) {
        case 0:
            return kernel.schedule(after: .zero) {
                client.kill()
                client.startSoon()
            }
        case 1:
            process.pause()
            world.note(.paused, client.machine)
            undo = {
                process.resume()
                if !process.isDead, !process.isPaused { world.note(.resumed, client.machine) }
            }
        default:
            let members = NodeSet(world.members.map(\.machine.node))
            let links = LinkSet.oneWay(from: NodeSet([client.machine.node]), to: members)
            let layer = kernel.network.add(NetworkLayer(.clogs(until: kernel.now + time), on: links))
            kernel.stalledUntil = max(kernel.stalledUntil, kernel.now + time)
            undo = { process.kernel.network.remove(layer) }
        }
        let end: () -> Void = { undo.take()?() }
        aim.cleanups.append(end)
        kernel.schedule(after: time, end)
    }
}

/// A renewal of a lease. Unchecked `Sendable`: only the kernel's thread uses it.
final class Renewal: CallFaults, @unchecked Sendable {
    private let holder: Conversation

    init(of holder: Conversation) { self.holder = holder }

    func wait(at point: CallPoint) async {}

    func isCut(at point: CallPoint) -> Bool { holder.renewalCut.isActive(at: holder.process.kernel.now) }
}
