internal import Bytes
internal import MVCC

extension FencedLockCommand {
    func encode(to bytes: inout [UInt8]) {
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
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let kind = try reader.byte()
        guard let queue = FencedLockQueue(try reader.bytes()) else { throw CommandReader.Malformed() }
        switch kind {
        case 1, 2:
            var request = FencedLockRequest(queue, .exclusive, lease: try reader.lease(), mayWait: kind == 1)
            request.mode = try reader.holdMode()
            request.delayMilliseconds = try reader.varint()
            request.label = try reader.bytes()
            guard request.delayMilliseconds <= FencedLockLimits.delayMillisecondsMax,
                request.label.count <= FencedLockLimits.labelBytesMax
            else { throw CommandReader.Malformed() }
            self = .acquire(request)
        case 3: self = .release(queue, token: try reader.signed())
        case 4:
            let (token, milliseconds) = (try reader.signed(), try reader.varint())
            guard milliseconds <= FencedLockLimits.keptMillisecondsMax else { throw CommandReader.Malformed() }
            self = .keep(queue, token: token, milliseconds: milliseconds)
        default: throw CommandReader.Malformed()
        }
    }
}

extension FencedLockResult {
    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .placed(let token, let isHeld, let behind):
            bytes.append(isHeld ? 1 : 2)
            bytes.append(signed: token)
            bytes.appendVarint(UInt64(behind))
        case .released: bytes.append(3)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1: self = .placed(token: try reader.signed(), isHeld: true, behind: Int(try reader.uint32()))
        case 2: self = .placed(token: try reader.signed(), isHeld: false, behind: Int(try reader.uint32()))
        case 3: self = .released
        default: throw CommandReader.Malformed()
        }
    }
}
