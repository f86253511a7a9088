internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Protobuf

extension HoldfastClient {
    /// Calls a method of `holdfast.v1.Inspect`.
    func inspect<Response>(_ method: Method<InspectRequest, Response>, _ request: InspectRequest) async throws
        -> Response
    {
        do throws(HoldfastError) {
            return try await ask(method, request)
        } catch {
            guard error.code == .unsupported else { throw error }
            throw CommandError("this command needs Holdfast, and a member at these endpoints is etcd")
        }
    }

    /// Passes the pages of a list to `take`, which returns their `next`.
    func inspectAll<Response>(
        _ method: Method<InspectRequest, Response>, beginningWith start: String, _ take: (Response) -> [UInt8]
    ) async throws {
        var request = InspectRequest()
        (request.name, request.linearizable) = (Array(start.utf8), true)
        repeat { request.from = take(try await inspect(method, request)) } while !request.from.isEmpty
    }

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

extension MemberOverview {
    /// Nil for a member that responds.
    var absence: String? {
        ["unreachable", "not started"].contains(role) ? "\(VisibleText.cell(name)) is \(role)" : nil
    }
}
