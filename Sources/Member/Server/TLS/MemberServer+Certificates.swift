internal import Bytes
internal import Coordination
internal import HoldfastAPI
internal import Observability
internal import Raft
internal import Replica
internal import Services
internal import TLS

/// The certificates of the clients that are connected.
extension MemberServer {
    /// Closes the connections whose certificates have been revoked, or have lost their CA.
    func closeUntrustedSessions() {
        revokedCountAtLastCheck = host.revokedCount
        guard process.certificates.clients != nil else { return }
        let auth = host.node.state.auth
        func hasEnded(_ certificate: PeerCertificate?) -> Bool {
            guard let certificate else { return false }
            return !certificate.isStillTrusted()
                || (auth.revokedCount > 0 && auth.isRevoked(UserCertificate(certificate).key))
        }
        for session in sessions.grpc.values where hasEnded(session.transport.certificate) { session.disconnect() }
        for session in sessions.web.values where hasEnded(session.certificate) { session.disconnect() }
    }

    /// For `check`. The leader knows the newest certificate of each user, and each member those that its clients still use.
    func expiringCertificatesOfUsers(at now: Int64) -> [Finding] {
        guard process.certificates.clients != nil else { return [] }
        let soon = UInt64(clamping: now)..<UInt64(clamping: now + CertificateExpiry.warningSeconds)
        let newest = host.node.state.auth.certificates(endingIn: soon)
        var ends = host.node.raft.isLeader ? newest : [:]
        let used = sessions.grpc.values.map(\.transport.certificate) + sessions.web.values.map(\.certificate)
        for case let certificate? in used where soon.contains(UInt64(clamping: certificate.ends)) {
            let (user, end) = (UserName(certificate.commonName), UInt64(certificate.ends))
            if end < min(newest[user] ?? .max, ends[user] ?? .max) { ends[user] = end }
        }
        guard let (user, end) = ends.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) else { return [] }
        let day = Timestamp(millisecondsSince1970: Int64(end) * 1_000).text.prefix(10)
        let others = ends.count > 1 ? ", and those of \(ends.count - 1) more users soon after" : ""
        var problem = Finding(
            .warning,
            Advice.tlsPrefix + "a user's certificate expires soon. `holdfast check` names the user for the role root.")
        problem.textForRoot =
            Advice.tlsPrefix
            + "a certificate of the user \(user.text.printable) expires on \(day)\(others). Renew it, and let its application connect with the new one."
        return [problem]
    }
}

extension UserCertificate {
    init(_ presented: PeerCertificate) {
        self.init(
            of: UserName(presented.commonName), keyHash: presented.keyHash, subjectSerial: presented.subjectSerial,
            CertificateValidity(begins: presented.begins, ends: presented.ends))
    }
}
