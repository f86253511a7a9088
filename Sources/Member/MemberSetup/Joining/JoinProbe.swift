internal import Determinism
internal import LinuxSystem
internal import PeerTransport
internal import Raft
package import Reactor
package import ServerConfiguration

/// Asks the listed members for this member's identity, in rounds.
///
///     asking all peers ─► a peer knows it: joined       rejected: end
///           ▲                 │ no peer knows it yet
///           └──── a pause ◄───┘──── timeout: end
///
/// A peer may not have applied yet that this member was added, although the command has succeeded. That is why the
/// probe retries.
package final class JoinProbe {
    package enum Outcome {
        case joined(MemberIdentity)
        case rejected(String)
    }

    private let settings: ServerSettings
    private let certificates: Certificates
    private let loop: EventLoop
    private let giveUpAt: Instant
    private let completion: (Outcome) -> Void
    private var infoRequests: [ClusterInfoRequest] = []
    private var withoutResponse = 0
    /// The results of this round, in the order of the list.
    private var words: [String] = []
    private var pause: TimerID?

    private static let pauseBetweenRounds: Duration = .milliseconds(200)

    package init(
        _ settings: ServerSettings, _ certificates: Certificates, on loop: EventLoop, timeLimit: Duration,
        completion: @escaping (Outcome) -> Void
    ) {
        self.settings = settings
        self.certificates = certificates
        self.loop = loop
        giveUpAt = loop.now + timeLimit
        self.completion = completion
    }

    package func begin() {
        pause = nil
        let urls = settings.initialCluster.members.filter { !$0.name.utf8.elementsEqual(settings.name.utf8) }
            .flatMap(\.peerURLs)
        guard !urls.isEmpty else {
            return giveUp("--initial-cluster lists only this member; list the members of the existing cluster too")
        }
        words = Array(repeating: "", count: urls.count)
        withoutResponse = urls.count
        infoRequests = []
        for (place, url) in urls.enumerated() { ask(url, place) }
    }

    func cancel() {
        if let pause { loop.cancel(pause) }
        pause = nil
        for infoRequest in infoRequests { infoRequest.cancel() }
        infoRequests = []
    }

    private func ask(_ url: Endpoint, _ place: Int) {
        guard let address = certificates.place(url.description) else {
            return note("cannot connect to it with these TLS settings", of: url, place)
        }
        infoRequests.append(
            ClusterInfoRequest(of: address, on: loop) { [weak self] outcome in self?.take(outcome, of: url, place) })
    }

    private func take(_ outcome: ClusterInfoRequest.Outcome, of url: Endpoint, _ place: Int) {
        switch outcome {
        case .failed(let text): note(text, of: url, place)
        case .refused(let rejection): note("\(rejection)", of: url, place)
        case .account(let bytes):
            guard let account = ClusterInfo(decoding: bytes) else {
                return note("invalid response", of: url, place)
            }
            switch JoinDecision(account, for: settings.name, in: settings.initialCluster) {
            case .joins(let origin): end(.joined(origin))
            case .rejected(let text): end(.rejected(text))
            case .notYet(let text): note(text, of: url, place)
            }
        }
    }

    private func note(_ text: String, of url: Endpoint, _ place: Int) {
        words[place] = "\(url): \(text)"
        withoutResponse -= 1
        guard withoutResponse == 0 else { return }
        guard loop.now < giveUpAt else {
            return giveUp("no member of --initial-cluster accepts this one: " + words.joined(separator: "; "))
        }
        pause = loop.schedule(after: Self.pauseBetweenRounds) { [weak self] in self?.begin() }
    }

    /// Ends the probe. The message mentions founding, because there may be no cluster at all.
    private func giveUp(_ reason: String) {
        end(
            .rejected(
                "\(reason). \(settings.dataDirectory) has no data, and no file \(FoundingFile.name) from `holdfast setup`, with which the member would found a cluster"
            ))
    }

    private func end(_ outcome: Outcome) {
        cancel()
        completion(outcome)
    }
}

/// What a joining member concludes from a peer's ``ClusterInfo``.
enum JoinDecision: Hashable {
    /// The member joins with this identity.
    case joins(MemberIdentity)
    /// The member cannot join, as far as this peer knows. The peer may lag behind the others.
    case notYet(String)
    /// The member can never join.
    case rejected(String)

    init(_ account: ClusterInfo, for name: String, in list: InitialCluster) {
        guard let own = list.member(named: name).map({ Self.spelled($0.peerURLs) }),
            let present = account.configuration.addresses.first(where: { Self.sorted($0.peerURLs) == own })
        else {
            self = .notYet(
                "it has no member with the peer URLs of \(SettingsText.quoted(name)); add it first, with \"holdfast member add\""
            )
            return
        }
        let members = account.configuration.addresses
        guard members.count == list.members.count else {
            self = .notYet(
                "member count is unequal: --initial-cluster lists \(list.members.count), the cluster has \(members.count). \(Self.remedy)"
            )
            return
        }
        let listed = Set(list.members.map { Self.spelled($0.peerURLs) })
        if let missing = members.first(where: { !listed.contains(Self.sorted($0.peerURLs)) }) {
            let urls = missing.peerURLs.joined(separator: ",")
            self = .notYet(
                "unmatched member: the cluster has \(missing.member) at \(urls), and --initial-cluster does not list it. \(Self.remedy)"
            )
            return
        }
        guard !account.started.contains(present.member) else {
            self = .rejected(
                "member \(present.member) was started before with another data directory, and a start with this one could lose acknowledged writes; remove it from the cluster and add it again"
            )
            return
        }
        self = .joins(
            MemberIdentity(
                clusterID: account.clusterID, member: present.member, way: .joining,
                configuration: account.configuration))
    }

    private static let remedy =
        "Set initial-cluster, as a flag or in the configuration file, to the list that \"holdfast member add\" has printed"

    private static func spelled(_ urls: [Endpoint]) -> [String] { sorted(urls.map(\.description)) }

    /// By bytes, as in `InitialCluster`. Older versions may have stored a URL twice.
    private static func sorted(_ urls: [String]) -> [String] {
        Set(urls).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }
}
