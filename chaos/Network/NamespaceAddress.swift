public import LinuxSystem

/// The addresses of members that have their own network namespaces.
public enum NamespaceAddress {
    /// 10.0.0.0/16: all members are in one subnet.
    static let mask: UInt32 = 0xFFFF_0000
    private static let front: UInt32 = 0x0A00_0100
    private static let side: UInt32 = 0x0A00_0200

    /// 10.0.1.N, the address whose traffic is subject to the link conditions.
    public static func front(of place: Int) -> SocketAddress.Host { .v4(fronts(place)) }

    /// 10.0.2.N, the address whose traffic never is.
    public static func side(of place: Int) -> SocketAddress.Host { .v4(sides(place)) }

    static func fronts(_ place: Int) -> UInt32 { front + UInt32(place) }
    static func sides(_ place: Int) -> UInt32 { side + UInt32(place) }

    /// Returns the link of an IP packet, and whether the link's condition applies to it; nil for a packet to an unknown address.
    static func way(of packet: UnsafeRawBufferPointer) -> (way: NetworkLink, hasFaults: Bool)? {
        // RFC 791, section 3.1: the version, and the addresses at offsets 12 and 16.
        guard packet.count >= 20, packet[0] >> 4 == 4 else { return nil }
        let source = UInt32(bigEndian: packet.loadUnaligned(fromByteOffset: 12, as: UInt32.self))
        let target = UInt32(bigEndian: packet.loadUnaligned(fromByteOffset: 16, as: UInt32.self))
        guard let from = place(source), let to = place(target) else { return nil }
        return (NetworkLink(from: from, to: to), source & 0xFF00 == front & 0xFF00 && target & 0xFF00 == front & 0xFF00)
    }

    private static func place(_ address: UInt32) -> Int? {
        [front, side].contains(address & 0xFFFF_FF00) ? Int(address & 0xFF) : nil
    }
}
