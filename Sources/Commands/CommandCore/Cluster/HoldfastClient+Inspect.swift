package import EtcdAPI
package import Holdfast
package import HoldfastAPI

extension HoldfastClient {
    /// Calls a method of `holdfast.v1.Inspect`.
    package func inspect<Response>(_ method: Method<InspectRequest, Response>, _ request: InspectRequest) async throws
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
    package func inspectAll<Response>(
        _ method: Method<InspectRequest, Response>, beginningWith start: String, _ take: (Response) -> [UInt8]
    ) async throws {
        var request = InspectRequest()
        (request.name, request.linearizable) = (Array(start.utf8), true)
        repeat { request.from = take(try await inspect(method, request)) } while !request.from.isEmpty
    }
}

extension MemberOverview {
    /// Nil for a member that responds.
    package var absence: String? {
        ["unreachable", "not started"].contains(role) ? "\(VisibleText.cell(name)) is \(role)" : nil
    }
}
