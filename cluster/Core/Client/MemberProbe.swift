internal import EtcdAPI
internal import GRPC
internal import LinuxSystem

/// Requests the status of one member repeatedly. Must be used on one thread only.
final class MemberProbe {
    /// Checking a password takes much longer than a status, most of all on a busy machine.
    private static let loginTimeout = Duration.seconds(3)

    private let name: String
    private let client: UnaryClient
    /// The members as this one knows them, and its applied index when it listed them.
    private var list: (members: [Member], index: UInt64)?
    private var servesReads = false
    /// Nil after a wrong password, because failed logins would delay those of the user.
    private var credentials: Credentials?
    private var login = Metadata()

    init(_ name: String, at address: SocketAddress, _ credentials: Credentials?) {
        (self.name, self.credentials) = (name, credentials)
        client = UnaryClient(address: address)
    }

    /// Requests the member's status. The timeout applies to each call.
    ///
    /// - Parameter withRead: whether to try a linearizable read as well, until one has succeeded.
    func ask(timeout: Duration, withRead: Bool) -> MemberReport {
        do throws(CallError) {
            guard let status = try status(timeout: timeout) else {
                var report = MemberReport(name: name, failure: "login required")
                report.needsLogin = true
                return report
            }
            if list?.index != status.raftAppliedIndex,
                let response: MemberListResponse = try? client.call(
                    .memberList, MemberListRequest(linearizable: false), metadata: login, timeout: timeout)
            {
                list = (response.members, status.raftAppliedIndex)
            }
            if withRead, !servesReads, status.leader != 0 {
                servesReads = status.isLearner || readSucceeds(timeout: timeout)
            }
            return MemberReport(name: name, status: status, members: list?.members ?? [], servesReads: servesReads)
        } catch {
            servesReads = false
            return MemberReport(name: name, failure: "\(error)")
        }
    }

    /// Nil if the member responds, but requires a login that is not possible.
    private func status(timeout: Duration) throws(CallError) -> StatusResponse? {
        do throws(CallError) {
            return try client.call(.status, StatusRequest(), metadata: login, timeout: timeout)
        } catch {
            guard error.needsLogin || error.hasOldToken else { throw error }
        }
        do throws(CallError) {
            guard let credentials else { return nil }
            login = try credentials.logIn(client, timeout: max(timeout, Self.loginTimeout))
            return try client.call(.status, StatusRequest(), metadata: login, timeout: timeout)
        } catch {
            if error.needsLogin { credentials = nil }
            return nil
        }
    }

    private func readSucceeds(timeout: Duration) -> Bool {
        do throws(CallError) {
            // Counts one key, which need not exist. The response contains no data.
            _ = try client.range(RangeRequest(key: [0], countOnly: true), timeout: timeout)
            return true
        } catch {
            // If authentication is enabled, the read fails for lack of a password. That is no problem of the member.
            guard let code = error.status?.code else { return false }
            return [.unauthenticated, .permissionDenied, .invalidArgument].contains(code)
        }
    }
}
