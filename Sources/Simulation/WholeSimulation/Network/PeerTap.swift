internal import PeerTransport
internal import Replica
internal import Simulation

/// Cuts the bytes that a connection sends into messages, so that faults and diagrams can tell them apart.
protocol StreamTap: AnyObject {
    /// The pieces that these bytes complete. The kind is nil for one that is no message of a replica.
    func pieces(
        of bytes: UnsafeRawBufferPointer, from sender: Machine, to receiver: Machine
    ) -> [(bytes: [UInt8], kind: MessageKind?)]
}

/// Reads the frames that a member sends to a peer.
final class PeerTap: StreamTap {
    private var decoder = FrameDecoder()
    /// Bytes that are not part of a returned piece yet.
    private var held: [UInt8] = []
    private let observe: (PeerMessage, _ sender: Machine, _ receiver: Machine) -> Void

    init(_ observe: @escaping (PeerMessage, _ sender: Machine, _ receiver: Machine) -> Void) { self.observe = observe }

    func pieces(
        of bytes: UnsafeRawBufferPointer, from sender: Machine, to receiver: Machine
    ) -> [(bytes: [UInt8], kind: MessageKind?)] {
        held += bytes
        var items: [(byteCount: Int, message: PeerMessage?)] = []
        do {
            try decoder.decode(bytes) { item in
                switch item {
                case .preface: items.append((Preface.byteCount, nil))
                case .frame(let header, let payload):
                    let message = [16, 22].contains(header.kind.rawValue) ? PeerMessage(decoding: payload) : nil
                    items.append((FrameHeader.byteCount + payload.count, message))
                }
                return true
            }
        } catch {
            // Not a member, but for example a client at the wrong port.
            items = [(held.count, nil)]
        }
        var start = 0
        defer { held.removeFirst(start) }
        return items.map { count, message in
            if let message { observe(message, sender, receiver) }
            start += count
            return (Array(held[start - count..<start]), message.map(MessageKind.init))
        }
    }
}
