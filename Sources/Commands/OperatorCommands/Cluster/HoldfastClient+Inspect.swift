internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

extension HoldfastClient {
    /// Adds, removes or changes a member. The error of an unhealthy cluster has etcd's text, which does not say what is wrong.
    func changeMembers<Request, Response>(_ method: Method<Request, Response>, _ request: Request) async throws
        -> Response
    {
        do throws(HoldfastError) {
            return try await change(method, request)
        } catch {
            guard error.etcdError == .unhealthy || error.etcdError == .memberNotEnoughStarted else { throw error }
            let overview = try? await TopCommand.overview(self)
            let absent = (overview?.members ?? []).compactMap(\.absence)
            if method == .memberRemove, absent.isEmpty, overview?.members.count(where: { !$0.nonVoter }) == 1 {
                throw CommandError("\(ErrorText(error, changesData: true))\nThe last voter cannot be removed.")
            }
            if absent.isEmpty, let findings = overview?.findings, !findings.isEmpty {
                let lines = findings.map { VisibleText.cell($0.text) }.joined(separator: "\n")
                throw CommandError(
                    "\(ErrorText(error, changesData: true))\nToo few members can acknowledge writes:\n\(lines)")
            }
            let cause = absent.isEmpty ? "A member does not respond to the leader" : absent.joined(separator: ", ")
            let remedy =
                method == .memberAdd
                ? "A member can be added only while all voters run. Start the missing one; if it is lost, remove it first."
                : "Too few of the remaining voters would run. Start the missing one, or remove that one instead."
            throw CommandError(
                "\(ErrorText(error, changesData: true))\n\(cause). \(remedy)\nIf it runs, `holdfast check` names the blocked link."
            )
        }
    }
}
