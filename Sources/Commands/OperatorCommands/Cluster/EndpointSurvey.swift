internal import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// Queries several members in parallel. Each has its own client, so that no other member can respond in its place.
package struct EndpointSurvey: Sendable {
    struct Response<Content: Sendable>: Sendable {
        var endpoint: String
        var result: Result<Content, HoldfastError>
        /// The duration of the request.
        var time: Duration

        /// Nil after a failure, which the command reports from ``result``.
        var content: Content? { try? result.get() }
    }

    static let isWhole = Flag("cluster", "query all members of the cluster instead of --endpoints")

    var context: CommandContext
    /// `--endpoints`, where a name with the addresses of several members is replaced by these.
    private(set) var given: [String] = []

    init(context: CommandContext) {
        self.context = context
        for text in context.options.endpoints {
            var own = context.options
            own.endpoints = [text]
            guard let configuration = try? own.configuration, let endpoint = configuration.endpoints.first,
                case let addresses = Self.members(at: endpoint), addresses.count > 1
            else {
                given.append(text)
                continue
            }
            let name = configuration.isSecure(endpoint) ? configuration.certificateName(of: endpoint) : nil
            for address in addresses {
                given.append((["http://", "https://"].first(where: text.hasPrefix) ?? "") + "\(address)")
                self.context.options.certificateNames[given[given.count - 1]] = name
            }
        }
    }

    /// The addresses of one family, because a member with IPv4 and IPv6 is still one. A client reports a name that has none.
    private static func members(at endpoint: String) -> [SocketAddress] {
        guard HoldfastClient.Configuration.socketPath(of: endpoint) == nil else { return [] }
        let all = (try? SocketAddress.resolve(endpoint).get()) ?? []
        let v4 = all.filter { if case .v4 = $0.host { true } else { false } }
        return 2 * v4.count >= all.count ? v4 : all.filter { !v4.contains($0) }
    }

    /// The endpoints to query: those of `--endpoints`, or the advertised ones of all members.
    func endpoints(ofCluster isWhole: Bool) async throws -> [String] {
        guard isWhole else { return given }
        let members = try await context.withClient { try await $0.members() }
        return members.flatMap(\.clientURLs)
    }

    /// A client of one endpoint does not notice that it belongs to another cluster than the others. Nil for a single endpoint.
    func clusterOfMajority() async throws -> ClusterIdentity? {
        given.count < 2 ? nil : try await context.withClient { try await $0.clusterIdentity() }
    }

    /// The results, in the order of the endpoints.
    func ask<Content: Sendable>(
        _ endpoints: [String], _ query: @escaping @Sendable (HoldfastClient) async throws(HoldfastError) -> Content
    ) async -> [Response<Content>] {
        await withTaskGroup(of: (Int, Response<Content>).self) { group in
            for (position, endpoint) in endpoints.enumerated() {
                group.addTask { (position, await ask(endpoint, query)) }
            }
            var responses: [(Int, Response<Content>)] = []
            for await response in group { responses.append(response) }
            return responses.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    /// The first response that is accepted. It does not wait for the other members, of which one may hang.
    func first<Content: Sendable>(
        of endpoints: [String], where isAccepted: (Content) -> Bool,
        _ query: @escaping @Sendable (HoldfastClient) async throws(HoldfastError) -> Content
    ) async -> Response<Content>? {
        await withTaskGroup(of: Response<Content>.self) { group in
            for endpoint in endpoints { group.addTask { await ask(endpoint, query) } }
            defer { group.cancelAll() }
            for await response in group where response.content.map(isAccepted) == true { return response }
            return nil
        }
    }

    private func ask<Content: Sendable>(
        _ endpoint: String, _ query: @Sendable (HoldfastClient) async throws(HoldfastError) -> Content
    ) async -> Response<Content> {
        let start = HoldfastClock().now
        var result: Result<Content, HoldfastError>
        do {
            result = .success(try await context.withClient(of: [endpoint]) { try await query($0) })
        } catch let error as HoldfastError {
            result = .failure(error)
        } catch {
            result = .failure(HoldfastError(.failed, .notApplied, "\(error)"))
        }
        return Response(endpoint: endpoint, result: result, time: .now - start)
    }
}

extension HoldfastClient {
    func requireMember(of cluster: ClusterIdentity?) async throws(HoldfastError) {
        guard let cluster, cluster.differs(from: try await clusterIdentity()) else { return }
        throw HoldfastError(.failed, .notApplied, "it belongs to another cluster than most endpoints")
    }
}
