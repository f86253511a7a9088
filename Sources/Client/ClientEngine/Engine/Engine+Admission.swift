internal import ClientCore
internal import HoldfastAPI

/// A new connection gets calls only when ``ClusterMajority`` allows it.
extension Engine {
    /// How long a new connection waits for the other endpoints to report their cluster, so that members that hang do
    /// not block the client. With two endpoints the wait is shorter, because one cannot outvote the other.
    private var admissionTimeout: Duration {
        min(.milliseconds(router.linkCount > 2 ? 500 : 250), configuration.requestTimeout / 4)
    }

    func beginAdmission(of channel: Channel) {
        guard channels[channel.endpoint.index] === channel else { return }
        guard majority != nil else { return admit(channel) }
        majority?.connected(channel.endpoint)
        channel.askForCluster()
        awaitVerdict(on: channel)
    }

    private func awaitVerdict(on channel: Channel) {
        for case let other? in channels where other.isReady && majority?.lacksHistory(other.endpoint) == true {
            other.askForCluster()
        }
        _ = schedule(after: admissionTimeout) { [unowned self, weak channel] in
            guard let channel, channels[channel.endpoint.index] === channel, !channel.isAdmitted, !isClosed else {
                return
            }
            if majority?.verdict(on: channel.endpoint) == .askAgain {
                awaitVerdict(on: channel)
            } else {
                admit(channel)
            }
        }
    }

    /// - Parameter cluster: nil if the member does not report a cluster identity.
    func identified(_ channel: Channel, as cluster: ClusterIdentity?) {
        guard channels[channel.endpoint.index] === channel else { return }
        majority?.identified(channel.endpoint, as: cluster)
        applyVerdicts()
    }

    func applyVerdicts() {
        for case let channel? in channels where channel.isReady {
            switch majority?.verdict(on: channel.endpoint, hasCluster: followed.isKnown) {
            case .use: admit(channel)
            case .reject(let cluster):
                channel.close(
                    "it belongs to another cluster than most endpoints, which have the ID \(String(cluster, radix: 16))"
                )
            case .wait, .askAgain, nil: continue
            }
        }
    }

    /// The error for all calls while the client has not chosen a cluster, because its endpoints disagree and none has a
    /// majority.
    ///
    /// Read it only when a call is sent. Until an endpoint is admitted, one that has not responded yet may still
    /// complete a majority.
    var clusterConflict: HoldfastError? {
        guard !followed.isKnown, let (one, other) = majority?.conflict else { return nil }
        var error = HoldfastError(
            .failedPrecondition, .notApplied,
            "\(name(of: one)) and \(name(of: other)) belong to separate clusters: give the endpoints of one cluster, whose members were started with the same --initial-cluster"
        )
        error.errorClass = .otherCluster
        return error
    }

    private func admit(_ channel: Channel) {
        guard channels[channel.endpoint.index] === channel, !channel.isAdmitted, !isClosed else { return }
        channel.isAdmitted = true
        feed(.connected(channel.endpoint))
        channel.reportTerm()
    }
}
