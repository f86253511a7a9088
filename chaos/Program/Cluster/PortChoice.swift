internal import LinuxSystem
internal import LocalCluster

/// Finds free loopback ports for a cluster.
///
/// It does not let the kernel choose them: the kernel takes such ports from the range for outgoing connections. So an outgoing connection could get
/// the port of a killed member before the member is restarted.
enum PortChoice {
    private static let bases = 10_000...29_000
    private static let attemptsMax = 100

    static func layout(memberCount: Int, hasProxies: Bool) throws(CommandError) -> ClusterLayout {
        var chance = SystemRandom.seed()
        for _ in 0..<attemptsMax {
            let base = bases.lowerBound + Int(chance % UInt64(bases.count))
            chance = SystemRandom.seed()
            let layout: ClusterLayout
            do throws(LayoutError) {
                layout = try ClusterLayout(memberCount: memberCount, clientPortBase: base, hasProxies: hasProxies)
            } catch {
                throw CommandError("\(error)")
            }
            if layout.members.allSatisfy({
                [
                    $0.clientAddress, $0.peerAddress, $0.proxyAddress, $0.clientProxyAddress, $0.copyClientAddress,
                    $0.copyPeerAddress,
                ].allSatisfy(isFree)
            }) {
                return layout
            }
        }
        throw CommandError("found no free ports between \(bases.lowerBound) and \(bases.upperBound)")
    }

    /// Free addresses that the layout does not use.
    static func addresses(_ count: Int, beside layout: ClusterLayout) -> [SocketAddress] {
        // A layout has ports up to 350 above its first one.
        let start = Int(layout.members[0].clientPort) + 400
        return Array(
            (start..<32_768).lazy.map { SocketAddress.loopback(port: UInt16($0)) }.filter(isFree).prefix(count))
    }

    private static func isFree(_ address: SocketAddress) -> Bool {
        (try? Socket.listen(on: address)) != nil
    }
}
