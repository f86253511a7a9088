internal import Bytes
internal import MVCC

extension FencedLockCommand {
    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .acquire(let request):
            bytes.append(request.mayWait ? 1 : 2)
            bytes.appendLengthPrefixed(request.queue.name)
            bytes.appendBigEndian(request.lease.rawValue)
            bytes += FencedLockEntry(
                token: 0, mode: request.mode, delayMilliseconds: request.delayMilliseconds, label: request.label
            ).encode()
        case .release(let queue, let token):
            bytes.append(3)
            bytes.appendLengthPrefixed(queue.name)
            bytes.append(signed: token)
        case .keep(let queue, let token, let milliseconds):
            bytes.append(4)
            bytes.appendLengthPrefixed(queue.name)
            bytes.append(signed: token)
            bytes.appendVarint(milliseconds)
        case .take(let take):
            bytes.append(5)
            bytes.append(take.names)
            bytes.append((take.mayWait ? 1 : 0) | (take.timeToLive == nil ? 0 : 2))
            bytes.appendBigEndian(take.lease.rawValue)
            if let timeToLive = take.timeToLive { bytes.appendVarint(timeToLive.milliseconds) }
            bytes += FencedLockEntry(
                token: 0, mode: take.mode, delayMilliseconds: take.delayMilliseconds, label: take.label
            ).encode()
        case .leave(let leave):
            bytes.append(6)
            bytes.append(leave.names)
            bytes.append((leave.beginsDelay ? 1 : 0) | (leave.endsLease ? 2 : 0) | (leave.sparesHolder ? 4 : 0))
            bytes.append(signed: leave.token)
        case .clearElection(let queue):
            bytes.append(7)
            bytes.appendLengthPrefixed(queue.name)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case let kind where kind == 1 || kind == 2:
            var request = FencedLockRequest(
                try reader.lock(), .exclusive, lease: try reader.lease(), mayWait: kind == 1)
            (request.mode, request.delayMilliseconds, request.label) = try reader.terms()
            self = .acquire(request)
        case 3: self = .release(try reader.lock(), token: try reader.signed())
        case 4:
            let (queue, token, milliseconds) = (try reader.lock(), try reader.signed(), try reader.varint())
            guard milliseconds <= FencedLockLimits.keptMillisecondsMax else { throw CommandReader.Malformed() }
            self = .keep(queue, token: token, milliseconds: milliseconds)
        case 5:
            let (names, flags) = (try reader.lockNames(), try reader.flags(3))
            var take = LockTake(names, lease: try reader.lease())
            take.mayWait = flags & 1 != 0
            if flags & 2 != 0 { take.timeToLive = try reader.timeToLive() }
            (take.mode, take.delayMilliseconds, take.label) = try reader.terms()
            self = .take(take)
        case 6:
            let (names, flags) = (try reader.lockNames(), try reader.flags(7))
            var leave = LockLeave(names, token: try reader.signed())
            (leave.beginsDelay, leave.endsLease, leave.sparesHolder) = (flags & 1 != 0, flags & 2 != 0, flags & 4 != 0)
            self = .leave(leave)
        case 7: self = .clearElection(EtcdLockQueue(try reader.bytes()))
        default: throw CommandReader.Malformed()
        }
    }
}

extension [UInt8] {
    /// The number of locks, or 0 for an election, and the names.
    fileprivate mutating func append(_ names: [LockName]) {
        if case .election = names.first { append(0) } else { append(UInt8(clamping: names.count)) }
        for name in names { appendLengthPrefixed(name.bytes) }
    }
}

extension CommandReader {
    fileprivate mutating func lock() throws(Malformed) -> FencedLockQueue {
        guard let queue = FencedLockQueue(try bytes()) else { throw Malformed() }
        return queue
    }

    fileprivate mutating func lockNames() throws(Malformed) -> [LockName] {
        let count = Int(try byte())
        guard count > 0 else { return [.election(EtcdLockQueue(try bytes()))] }
        guard count <= FencedLockLimits.namesMax else { throw Malformed() }
        var names: [LockName] = []
        while names.count < count {
            let name = LockName.lock(try lock())
            guard !names.contains(name) else { throw Malformed() }
            names.append(name)
        }
        return names
    }

    fileprivate mutating func terms() throws(Malformed) -> (FencedLockEntry.Mode, delay: UInt64, label: [UInt8]) {
        let (mode, delay, label) = (try holdMode(), try varint(), try bytes())
        guard delay <= FencedLockLimits.delayMillisecondsMax, label.count <= FencedLockLimits.labelBytesMax else {
            throw Malformed()
        }
        return (mode, delay, label)
    }
}

extension FencedLockResult {
    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .placed(let token, let isHeld, let behind):
            bytes.append(isHeld ? 1 : 2)
            bytes.append(signed: token)
            bytes.appendVarint(UInt64(behind))
        case .released: bytes.append(3)
        case .releasedWithLease(let lease):
            bytes.append(4)
            bytes.appendBigEndian(lease.rawValue)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1: self = .placed(token: try reader.signed(), isHeld: true, behind: Int(try reader.uint32()))
        case 2: self = .placed(token: try reader.signed(), isHeld: false, behind: Int(try reader.uint32()))
        case 3: self = .released
        case 4: self = .releasedWithLease(try reader.lease())
        default: throw CommandReader.Malformed()
        }
    }
}
