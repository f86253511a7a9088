internal import EtcdAPI
internal import GRPC
internal import LinuxSystem

/// Requests the status of one member repeatedly. Must be used on one thread only.
final class MemberProbe {
    private let name: String
    private let client: UnaryClient
    /// The members as this one knows them, and its applied index when it listed them.
    private var list: (members: [Member], index: UInt64)?
    private var servesReads = false

    init(_ name: String, at address: SocketAddress) {
        self.name = name
        client = UnaryClient(address: address)
    }

    /// Requests the member's status. The timeout applies to each of up to three calls.
    ///
    /// - Parameter withRead: whether to try a linearizable read as well, until one has succeeded.
    func ask(timeout: Duration, withRead: Bool) -> MemberReport {
        do throws(CallError) {
            let status = try client.status(timeout: timeout)
            if list?.index != status.raftAppliedIndex, let response = try? client.memberList(timeout: timeout) {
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
