internal import Bytes
internal import PeerTransport
internal import Raft
internal import Replica

/// The byte stream between two members.
///
/// With an even mode the input consists of frames without checksums (kind 1 · length 2 · payload), and the target adds them. With an odd mode it is
/// the stream itself.
enum PeerFrameTarget {
    static let target = FuzzTarget("peer-frames", "the stream of frames between members", seeds: seeds, check: check)

    private enum Note: Equatable {
        case preface(Preface)
        case hello(Hello?)
        case frame(FrameKind, [UInt8])
        case part(FrameKind, [UInt8])
        case badPart
        case failure(FrameError)
    }

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        let stream = input.mode & 1 == 0 ? [input.mode] + sealed(input.bytes) : Array([input.mode] + input.bytes)
        let sealed = StreamInput(stream)
        let whole = try notes([Array(sealed.bytes)])
        var pieces: [[UInt8]] = []
        sealed.forEachPiece { pieces.append($0) }
        try requireSame(try notes(pieces), whole, "frames in pieces are the same as whole ones")
    }

    private static func notes(_ pieces: [[UInt8]]) throws -> [Note] {
        var notes: [Note] = []
        var decoder = FrameDecoder()
        var assembler = FrameAssembler()
        for piece in pieces {
            do throws(FrameError) {
                try piece.withUnsafeBufferPointer { (bytes) throws(FrameError) in
                    try decoder.decode(UnsafeRawBufferPointer(bytes)) { item in
                        notes += read(item, &assembler)
                        return true
                    }
                }
            } catch {
                notes.append(.failure(error))
                break
            }
            try require(
                decoder.partialByteCount <= 17 + pieces.reduce(0) { $0 + $1.count }, "no more is kept than has come")
        }
        return notes
    }

    private static func read(_ item: FrameDecoder.Item, _ assembler: inout FrameAssembler) -> [Note] {
        switch item {
        case .preface(let preface): return [.preface(preface)]
        case .frame(let header, let payload):
            switch header.kind.rawValue {
            case 1, 2: return [.hello(Hello(parsing: payload))]
            case 6:
                do throws(FrameError) {
                    return try assembler.take(payload).map { [.part($0.kind, $0.payload)] } ?? []
                } catch {
                    return [.badPart]
                }
            default: return [.frame(header.kind, Array(payload))]
            }
        }
    }

    private static func sealed(_ frames: ArraySlice<UInt8>) -> [UInt8] {
        var stream: [UInt8] = [0x9C, 0x48, 0x4F, 0x4C, 0x44, 0x46, 0x53, 0x54, 0, 2, 0, 3]
        Array(frames).withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            while let kind = cursor.readBigEndian(UInt8.self), let length = cursor.readBigEndian(UInt16.self) {
                let payload = cursor.readSlice(min(Int(length), cursor.count)) ?? cursor.rest
                FrameHeader.appendFrame(FrameKind(rawValue: kind), group: 0, to: &stream) { $0 += payload }
            }
        }
        return stream
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let identity = PeerIdentity(cluster: 1, member: MemberID(2), store: 3, incarnation: 4, nonce: 5)
        var hello: [UInt8] = []
        Hello(sender: identity, to: MemberID(1), nonce: 6, inReplyTo: 0).append(to: &hello)
        func frame(_ kind: UInt8, _ payload: [UInt8]) -> [UInt8] { [kind, 0, UInt8(payload.count)] + payload }
        let parts = frame(6, [16, 0, 0, 0, 4, 97, 98]) + frame(17, [1]) + frame(6, [16, 0, 0, 0, 4, 99, 100])
        let conversation = frame(1, hello) + PeerMessageTarget.seeds().prefix(4).flatMap { frame(16, $0) } + parts
        return [[0] + conversation, [2] + frame(4, []), [1] + sealed(conversation[...]), [0] + frame(1, hello) + parts]
    }
}
