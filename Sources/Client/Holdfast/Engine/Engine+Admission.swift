internal import ClientCore
internal import Reactor

/// A new connection gets calls only when ``ClusterMajority`` allows it.
extension Engine {
    /// Members that hang must not keep the client from the others for longer.
    private var admissionTimeout: Duration { min(.milliseconds(500), configuration.requestTimeout / 4) }

    func beginAdmission(of channel: Channel) {
        guard majority != nil else { return admit(channel) }
        majority?.connected(channel.endpoint)
        channel.askForCluster()
        _ = schedule(after: admissionTimeout) { [unowned self, weak channel] in
            if let channel { admit(channel) }
        }
    }

    /// - Parameter cluster: nil if the member names none.
    func identified(_ channel: Channel, as cluster: UInt64?) {
        guard channels[channel.endpoint.index] === channel else { return }
        majority?.identified(channel.endpoint, as: cluster)
        applyVerdicts()
    }

    func applyVerdicts() {
        for case let channel? in channels where channel.isReady {
            switch majority?.verdict(on: channel.endpoint) {
            case .use: admit(channel)
            case .reject(let cluster):
                channel.close(
                    "it belongs to another cluster than most endpoints, which have the ID \(String(cluster, radix: 16))"
                )
            case .wait, nil: continue
            }
        }
    }

    private func admit(_ channel: Channel) {
        guard channels[channel.endpoint.index] === channel, !channel.isAdmitted, !isClosed else { return }
        channel.isAdmitted = true
        feed(.connected(channel.endpoint))
    }
}
