internal import Coordination
internal import EtcdAPI
package import Holdfast
package import HoldfastAPI
internal import MVCC
internal import LiveMigration

/// What an operator can do with the cluster that is a mirror, or is to become one.
package struct SecondSite: Sendable {
    private let client: HoldfastClient

    package init(_ client: HoldfastClient) { self.client = client }

    /// Copies the first site and follows it, through outages of both, until the task is cancelled.
    package func follow(_ source: HoldfastClient, _ options: MirrorOptions, _ observer: MirrorObserver) async throws {
        let rules = RulesReader(of: source, observer)
        var (lastProblem, lostAt) = ("", MVCC.Revision?.none)
        var ownAttempt: UInt64?
        while true {
            let copy = MirrorCopy(from: source, to: client, options, rules, observer)
            copy.ownAttempt = ownAttempt
            defer { ownAttempt = copy.ownAttempt }
            do {
                do {
                    try await copy.run(after: lostAt)
                } catch let error as HoldfastError where error.code == .staleToken {
                    try await checkClaimMayBeRenewed()
                }
            } catch let error as HoldfastError {
                if error.code == .unsupported {
                    throw MirrorError("--to is etcd, or needs an upgrade to this release")
                }
                guard error.isPassing || error.code == .compacted else { throw error }
                if error.code == .compacted { lostAt = copy.complete }
                if error.message != lastProblem {
                    observer.note("trying again: \(error.message)" + (error.clusterRole.map { " (at \($0))" } ?? ""))
                }
                lastProblem = error.message
            }
            try await client.clock.sleep(for: .milliseconds(500))
        }
    }

    /// Throws why the claim has ended. Only a new cluster that has kept the copy, but not the claim, may be claimed again.
    private func checkClaimMayBeRenewed() async throws {
        let status = try await client.migrationStatus()
        guard status.state == .finished || status.state == .copying else {
            throw MirrorError("the second site no longer has its copy: it was dropped, or the site was rebuilt")
        }
        guard status.state == .copying, status.attempt == 0 else {
            throw MirrorError("the second site has taken over, or another `holdfast mirror` has claimed it")
        }
    }

    /// Fails unless the cluster is a mirror.
    package func status() async throws -> MigrationResponse {
        let status = try await client.migrationStatus()
        guard status.state != .finished else {
            throw MirrorError(
                "the cluster at --to serves clients: it took over after revision \(status.revision) of the first site")
        }
        guard status.mirror || status.state != .copying || status.revision == 0 else {
            throw MirrorError(
                "the cluster at --to is the target of `holdfast migrate`: finish that, or end it with --abort")
        }
        guard status.mirror else {
            throw MirrorError("the cluster at --to is not a mirror: begin with `holdfast mirror start`")
        }
        return status
    }

    /// Deletes the copy.
    package func drop() async throws {
        let attempt = try await client.claimMigration(from: status().source).attempt
        _ = try await client.apply(.step(attempt: attempt, number: 1, .abort))
    }

    /// What a takeover has kept and lost.
    package struct Takeover: Sendable {
        /// The second site's own first revision.
        package var revision: Int64
        /// A revision of the first site.
        package var keptThrough: Int64
        package var knownLostRevisions: Int64
        /// Every write that is older than this when the takeover returns is kept.
        package var lagMilliseconds: UInt64
        package var doesFirstSiteRespond: Bool
        package var authenticates: Bool
        /// Whether an alarm makes the second site reject requests.
        package var hasAlarm: Bool
        /// For how long locks wait for holders at the first site. Nil if that cannot be read.
        package var recoveryMilliseconds: UInt64?
        /// Empty if everything was mirrored.
        package var prefix: [UInt8]
    }

    /// Opens the second site to clients, unless the first one responds.
    ///
    /// - Parameter source: nil if the first site is not asked.
    package func takeOver(from source: HoldfastClient?, isForced: Bool, note: (String) -> Void = { _ in }) async throws
        -> Takeover
    {
        let copy = try await status()
        let (id, began) = (copy.source, client.clock.now)
        var first = try await source?.askWhetherAlive()
        // The second site knows a first one that has moved by its earlier ID.
        if ![id, 0, nil].contains(first?.clusterID),
            (try? await source?.reading(copy.sourceCursor).ask(.operationsTime, TimeRequest())) != nil
        {
            first?.clusterID = id
        }
        if let first, !isForced {
            let text =
                first.clusterID == id || first.clusterID == 0
                ? "the first site responds" : "another cluster responds at --from"
            throw MirrorError(
                "\(text), and two sites that accept writes would give one lock to two clients. Stop it first, or use --force.\nNothing was changed."
            )
        }
        if source != nil, !isForced { try await requireNoProgress(since: began, note) }
        let hasAlarm = try await !client.alarms().isEmpty
        let askedAt = client.clock.now
        let before = try await status()
        let done = try await client.apply(.takeOver(source: id))
        let known = max(before.sourceRevision, first?.clusterID == id ? first?.revision ?? 0 : 0)
        var request = InspectRequest()
        request.linearizable = true
        let locks = hasAlarm ? nil : try? await client.ask(.inspectLocks, request)
        return Takeover(
            revision: done.header?.revision ?? 0, keptThrough: done.revision,
            knownLostRevisions: max(0, known - done.revision),
            lagMilliseconds: before.lagMilliseconds + UInt64((client.clock.now - askedAt) / .milliseconds(1)) + 1,
            doesFirstSiteRespond: first != nil, authenticates: done.authenticates,
            hasAlarm: hasAlarm, recoveryMilliseconds: locks?.recoveryMilliseconds, prefix: before.prefix)
    }

    /// The first site may run at other addresses than those that were asked. A mirror that still copies proves that.
    private func requireNoProgress(since began: HoldfastClock.Instant, _ note: (String) -> Void) async throws {
        try await client.clock.sleep(for: max(.seconds(2) - (client.clock.now - began), .zero))
        var (contact, hasNoted) = (MirrorContact(), false)
        while true {
            let waited = client.clock.now - began
            switch contact.verdict(on: try await status(), after: waited) {
            case .lost: return
            case .alive:
                throw MirrorError(
                    "the first site still responds to `holdfast mirror start`. Stop that site first, or use --force.\nNothing was changed."
                )
            case .open(let rest):
                if !hasNoted {
                    note("waiting \(rest.components.seconds + 1) s to see that the mirror receives nothing more")
                }
                hasNoted = true
                try await client.clock.sleep(for: min(rest, .milliseconds(500)))
            }
        }
    }
}

extension HoldfastClient {
    /// The header of the cluster's status; an empty one if an endpoint only accepts connections; nil if none does.
    fileprivate func askWhetherAlive() async throws(HoldfastError) -> ResponseHeader? {
        let accepts = await acceptsConnections()
        do throws(HoldfastError) {
            let status: StatusResponse = try await ask(.status, StatusRequest())
            return status.header ?? ResponseHeader()
        } catch {
            guard error.kind != .cancelled else { throw error }
            return error.code == .unavailable && !accepts ? nil : ResponseHeader()
        }
    }
}

package struct MirrorOptions: Sendable {
    /// Empty for all keys and the registries.
    package var prefix: [UInt8] = []
    /// Whether to go on although the first site has authentication, and the second will have none.
    package var allowsNoAuthentication = false
    /// The user as whom the command logs in at the second site; nil if it has no login there.
    package var userOfSecondSite: String?
    /// The simulation makes steps tiny, so that revisions are split and pages meet changes.
    package var stepBytes = VersionBatch.stepBytes

    package init() {}

    var scansInTinySteps: Bool { stepBytes < VersionBatch.stepBytes }
}

/// Gets the messages of a running mirror.
package struct MirrorObserver: Sendable {
    let note: @Sendable (String) -> Void
    /// Each text replaces the one before.
    let showProgress: @Sendable (String) -> Void

    package init(note: @escaping @Sendable (String) -> Void, showProgress: @escaping @Sendable (String) -> Void) {
        (self.note, self.showProgress) = (note, showProgress)
    }
}
