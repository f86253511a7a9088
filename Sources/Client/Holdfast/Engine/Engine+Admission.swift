#if Mutations
    internal import Mutations
#endif

internal import ClientCore
internal import EtcdAPI
package import HoldfastAPI
internal import Reactor

/// A new connection gets calls only when ``ClusterMajority`` allows it.
extension Engine {
    /// Members that hang must not keep the client from the others for longer. One of two cannot outvote the other, so it gets less time.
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

    /// - Parameter cluster: nil if the member names none.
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

    /// The error of all calls while the client has no cluster, and its endpoints do not say which to take.
    ///
    /// Ask for it only when a call is sent. Before an endpoint is admitted, one that has yet to respond may still make a majority.
    var clusterConflict: HoldfastError? {
        guard !followed.isKnown, let (one, other) = majority?.conflict else { return nil }
        #if Mutations
            if hasMutation(.usesEndpointsOfSeveralClusters) { return nil }
        #endif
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

extension HoldfastClient {
    /// The cluster of most endpoints, for commands that then choose one member. Nil for etcd, for a mirror, and without a quick response.
    ///
    /// - Throws: only if the endpoints belong to separate clusters.
    package func clusterIdentity() async throws(HoldfastError) -> ClusterIdentity? {
        var request = MigrationStatusRequest()
        request.serializable = true
        let time = min(configuration.requestTimeout, .seconds(2))
        do throws(HoldfastError) {
            return ClusterIdentity(try await read(.migrationStatus, request, attemptFor: time / 4, within: time))
        } catch {
            guard error.isOfOtherCluster else { return nil }
            throw error
        }
    }
}
