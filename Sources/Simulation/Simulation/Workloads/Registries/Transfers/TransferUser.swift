internal import Bytes
internal import Coordination
internal import Determinism
internal import MVCC

/// A client that requests transfers, splits requests of any client, and executes the instructions of both partitions.
struct TransferUser: RegistryUser {
    private var configured = 0
    /// The remaining steps of splitting a request, the next one last.
    private var steps: [Command] = []

    var needsLease: Bool { false }
    var heldResources: [HeldResource] { [] }

    private static let topics = [Transfers.requests] + Transfers.instructions

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        guard configured == Self.topics.count else {
            return .request(.registry(.topic(.configure(Self.topics[configured], TopicRetention())), nil))
        }
        if let step = steps.popLast() { return .request(step) }
        guard let view = clientView.state?.view, random.draw(below: 20) > 0 else { return .switchMember }
        switch random.draw(below: 5) {
        case 0:
            let accounts = (0..<2).map { _ in UInt8(random.draw(below: UInt64(Transfers.accounts))) }
            let amount = Int8(random.within(1...100)) * (random.draw(below: 2) == 0 ? 1 : -1)
            let request = TransferRequest(accounts: accounts, amount: amount)
            return .request(Self.publish([request.payload], to: Transfers.requests))
        case 1, 2: return split(view)
        case 3: return Self.carryOut(in: 0, view)
        default: return Self.carryOut(in: 1, view)
        }
    }

    /// If a step fails, the offset of the splitter is unchanged, so some client splits the request again.
    mutating func learn(_ outcome: Outcome?) {
        let isDone = if case .success(.registry)? = outcome?.result { true } else { false }
        if !isDone { steps = [] }
        if isDone, configured < Self.topics.count { configured += 1 }
    }

    mutating func loseLease() {}

    // MARK: Work

    private mutating func split(_ view: StoreView) -> RegistryClientAction? {
        guard let request = Self.next(of: Transfers.requests, in: view) else { return nil }
        let instruction = Transfers.value(request.offset) + request.payload
        steps = [Self.commit(request)] + Transfers.instructions.map { Self.publish([instruction], to: $0) }
        return steps.popLast().map { .request($0) }
    }

    private static func carryOut(in partition: Int, _ view: StoreView) -> RegistryClientAction? {
        guard let instruction = next(of: Transfers.instructions[partition], in: view),
            let number = Transfers.number(Array(instruction.payload))
        else { return nil }
        let known = view.get(Transfers.doneKey(partition))
        guard number > Transfers.number(known) ?? 0 else { return .request(commit(instruction)) }
        let request = TransferRequest(endOf: instruction.payload)
        let account = Transfers.accountKey(partition, request.accounts[partition])
        let balance = Transfers.number(view.get(account)) ?? Transfers.opening
        let transaction = Transaction(
            comparisons: [
                Comparison(KeyRange(key: Transfers.doneKey(partition)), .equal, .modified(known?.modified ?? .zero))
            ],
            success: [
                .put(PutOperation(key: Transfers.doneKey(partition), value: Transfers.value(number))),
                .put(PutOperation(key: account, value: Transfers.value(balance + request.amount(in: partition)))),
            ])
        return .request(commit(instruction, with: transaction))
    }

    /// The first message that has not been committed as processed.
    private static func next(of topic: Topic, in view: StoreView) -> TopicMessage? {
        let start = TopicStart.consumer(Transfers.consumer, otherwise: .oldest)
        guard var reader = try? TopicReader([topic: start], on: view) else { return nil }
        return (try? reader.read(view, bytesMax: 1))?.first
    }

    private static func publish(_ payloads: [[UInt8]], to topic: Topic) -> Command {
        .registry(.topic(.publish(topic, payloads)), nil)
    }

    private static func commit(_ message: TopicMessage, with transaction: Transaction? = nil) -> Command {
        guard let commit = TopicCommit(message.topic, Transfers.consumer, offset: message.offset + 1) else {
            unreachable("it is a name of a consumer")
        }
        return .registry(.topic(.commit(commit)), transaction)
    }
}
