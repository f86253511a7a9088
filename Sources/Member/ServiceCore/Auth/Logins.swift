internal import Bytes
package import Coordination
internal import Credentials
internal import EtcdAPI
internal import LinuxSystem
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// Auth tokens: who sent a call, and calls whose tokens this member does not know yet.
final class Logins {
    unowned let member: ServiceHost
    private let tokens: TokenIssuer
    private var checkedTokens = CheckedTokens()
    /// Tokens whose validity is being extended through the log.
    private var extending: Set<SHA256Digest> = []
    /// Users whose new certificates are being recorded in the Raft log.
    var noting: Set<UserName> = []

    init(_ member: ServiceHost) {
        self.member = member
        tokens = member.tokenIssuer
    }

    /// The user of the call's token, or else of the client's certificate; nil if the call has neither. An invalid token is rejected.
    func principal(of call: Call) throws(RequestError) -> Principal? {
        try principal(token: call.token, certificate: call.certificate)
    }

    @inline(__always)
    func principal(token: @autoclosure () -> [UInt8]?, certificate: @autoclosure () -> UserCertificate?)
        throws(RequestError)
        -> Principal?
    {
        let member = member
        guard let text = token() else {
            guard member.settings.authenticatesByCertificate, let certificate = certificate() else { return nil }
            return try principal(of: certificate)
        }
        let known = checkedTokens.find(text)
        let moment = CheckedTokens.Moment(now: member.loop.now, appliedIndex: member.flags.appliedIndex)
        if let known, known.checkedAt == moment { return known.principal }
        guard let claim = known?.claim ?? claim(of: text), let principal = principal(claiming: claim) else {
            throw RequestError(EtcdError.invalidAuthToken)
        }
        if let known {
            (known.principal, known.checkedAt) = (principal, moment)
        } else {
            checkedTokens.keep(CheckedTokens.Token(text: text, claim: claim, principal: principal, checkedAt: moment))
        }
        return principal
    }

    private func claim(of text: [UInt8]) -> CheckedTokens.Claim? {
        if case .simple = tokens { return CallToken(text: text).map { .simple($0) } }
        return tokens.readSigned(text, now: Clocks.realtime() / 1_000_000_000).map { .signed($0) }
    }

    /// Nil if the token is not valid now.
    private func principal(claiming claim: CheckedTokens.Claim) -> Principal? {
        switch claim {
        case .signed(let token):
            guard token.expiry > Clocks.realtime() / 1_000_000_000 else { return nil }
            // A call with a token of a future revision has waited for a read. So if the revision is still ahead, the
            // token is from another history.
            guard AuthRevision(token.revision) <= member.node.state.auth.revision else { return nil }
            guard member.node.state.auth.revision.number - token.revision < Self.historyDistance else { return nil }
            let auth = member.node.state.auth
            let signed = Principal(UserName(token.username), at: AuthRevision(token.revision))
            if let user = auth[signed.user] {
                guard !auth.hasEnded(signed), token.credential.map({ $0 == user.credential.tag }) ?? true
                else { return nil }
            }
            return auth.isCurrent(signed) ? Principal(signed.user, at: auth.revision) : signed
        case .simple(let token):
            let member = member
            let time = member.node.clusterTime(at: member.loop.now)
            let auth = member.node.state.auth
            guard let known = auth.token(token.digest, at: time), known.index == token.index else { return nil }
            if known.wantsExtension(at: time) { extend(token) }
            // As in etcd, a simple token is valid with the user's present permissions.
            return Principal(known.user, at: auth.revision)
        }
    }

    /// A restore or takeover raises the auth revision to the time of day in microseconds. So a token that is this far
    /// behind is of an earlier history.
    private static let historyDistance: UInt64 = 1_000_000

    /// The maximum number of token extensions in progress. A token that is not extended expires a little earlier, or
    /// its next use extends it.
    private static let extensionsMax = 1_024

    /// Records the use of a token in the Raft log, so that all members extend its validity. No call waits for that.
    private func extend(_ token: CallToken) {
        guard extending.count < Self.extensionsMax, extending.insert(token.digest).inserted else { return }
        member.submit(.write(command: Command.auth(.extendToken(token.digest)).encode())) { [unowned self] _ in
            extending.remove(token.digest)
        }
    }

    // MARK: Tokens that are not known yet

    /// Whether the call must wait until this member has applied the entry that created its token.
    ///
    /// Also while authentication is off here: the entry that turns it on may be among those that are not applied yet.
    func hasTokenFromAhead(_ call: Call) -> Bool {
        guard let text = call.token else { return false }
        let revision: UInt64?
        switch checkedTokens.find(text)?.claim {
        case .simple: return false
        case .signed(let token): revision = token.revision
        case nil:
            if case .simple = tokens {
                return CallToken(text: text).map { $0.index > member.node.appliedIndex.position } ?? false
            }
            revision = tokens.unverifiedRevision(of: text)
        }
        guard let revision else { return false }
        let auth = member.node.state.auth
        // Turning authentication off raises the revision, turning it on does not.
        return auth.isEnabled ? AuthRevision(revision) > auth.revision : AuthRevision(revision) >= auth.revision
    }
}

extension AuthUser.Credential {
    /// A tag that changes with each new password, and reveals nothing about it, because the salt is secret. Its 48 bits
    /// fit the numbers of every JSON parser.
    package var tag: UInt64 {
        guard case .password(let hash) = self else { return 0 }
        return SHA256.of(hash).bytes.prefix(6).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
