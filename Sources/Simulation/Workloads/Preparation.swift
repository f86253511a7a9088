internal import EtcdAPI
internal import Holdfast

/// Adds a user, role or namespace that a run needs. These calls have no request IDs, and a new leader can lose the response.
package func retryPreparation(_ step: () async throws -> Void) async throws {
    for attempt in 1... {
        do {
            return try await step()
        } catch let error as HoldfastError where error.kind == .unavailable && attempt < 10 {
            continue
        } catch let error as HoldfastError where attempt > 1 {
            // An earlier attempt has added it, or has enabled authentication.
            guard
                error.code == .exists
                    || [.userAlreadyExist, .roleAlreadyExist, .leaseExists, .userEmpty].contains(error.etcdError)
            else { throw error }
            return
        }
    }
}
