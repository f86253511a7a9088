internal import Bytes
package import Identifiers

/// The identification of the dialing side (`hello`), and the response of the accepting side (`welcome`).
///
/// Big-endian, with fixed lengths: cluster 8 · from 8 · to 8 · store 8 · incarnation 8 · nonce of the process 8 · nonce of the connection 8 ·
/// echoed nonce 8. Later versions may append fields, which older ones ignore.
package struct Hello: Hashable, Sendable {
    var sender: PeerIdentity
    var to: MemberID
    /// A random number that the sender chooses for this connection.
    var nonce: UInt64
    /// In a welcome, the nonce of the hello that it responds to; 0 in a hello. It reveals a response that was meant for another connection.
    var inReplyTo: UInt64

    package func append(to bytes: inout [UInt8]) {
        for word in [
            sender.cluster, sender.member.rawValue, to.rawValue, sender.store, sender.incarnation, sender.nonce, nonce,
            inReplyTo,
        ] {
            bytes.appendBigEndian(word)
        }
    }

    package init(sender: PeerIdentity, to: MemberID, nonce: UInt64, inReplyTo: UInt64) {
        self.sender = sender
        self.to = to
        self.nonce = nonce
        self.inReplyTo = inReplyTo
    }

    package init?(parsing bytes: UnsafeRawBufferPointer) {
        var cursor = ByteCursor(bytes)
        guard let cluster = cursor.readBigEndian(UInt64.self), let from = cursor.readBigEndian(UInt64.self),
            let to = cursor.readBigEndian(UInt64.self), let store = cursor.readBigEndian(UInt64.self),
            let incarnation = cursor.readBigEndian(UInt64.self), let process = cursor.readBigEndian(UInt64.self),
            let nonce = cursor.readBigEndian(UInt64.self), let inReplyTo = cursor.readBigEndian(UInt64.self), from != 0
        else { return nil }
        sender = PeerIdentity(
            cluster: cluster, member: MemberID(from), store: store, incarnation: incarnation, nonce: process)
        self.to = MemberID(to)
        self.nonce = nonce
        self.inReplyTo = inReplyTo
    }
}
