internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// The key of one run of `make-mirror` in the destination, with its route. Each write needs the key, and a later run deletes it.
/// Otherwise a late write would replace a newer value.
struct MakeMirrorFence: Sendable {
    let source: HoldfastClient
    let target: HoldfastClient
    let prefix: Key
    let newPrefix: Key
    let key = Key(MirrorFenceKey.prefix + String(SystemRandom.seed(), radix: 16).utf8)

    var isHeld: Transaction.Condition { .exists(key) }

    /// Reads the keys of other runs first, so that a user who may only write them changes nothing.
    func create() async throws {
        let route = try await route()
        do throws(HoldfastError) {
            _ = try await Self.runs(in: target)
            try await target.put(key, Value(route.encoded))
        } catch {
            guard error.code == .permissionDenied else { throw error }
            let prefix = Key(MirrorFenceKey.prefix)
            throw CommandError(
                """
                permission denied for the prefix \(prefix) in the destination. A run needs a key there, so that an earlier run cannot overwrite newer values. Nothing was copied.
                A user with the role root can grant it in the destination:
                  holdfast role grant-permission ROLE readwrite \(prefix) --prefix
                """)
        }
    }

    /// A source that was moved has other IDs.
    func update() async throws(HoldfastError) {
        let value = Value(try await route().encoded)
        guard try await target.get(key).content?.value != value else { return }
        try await change { $0.put(key, value) }
    }

    /// Call this after ``create()``: of two opposite runs that start together, at least one then finds the other.
    func rejectLoop() async throws {
        let (own, destination) = (try await route(), try await MakeMirrorRoute.Cluster(of: target))
        let others = try await source.unlessRejected { () throws(HoldfastError) in try await Self.runs(in: source) }
        for (fence, other) in others ?? [] where destination.isSame(as: other.source) {
            guard other.feeds(own), own.feeds(other) else { continue }
            throw CommandError(
                "another `holdfast make-mirror` copies these keys in the opposite direction, so old values would replace new ones. If it has ended, delete the key \(UsageError.quoted("\(fence.key)")) in the source"
            )
        }
    }

    func endEarlierRuns() async throws(HoldfastError) {
        let fences = try await fencesOfRoute()
        guard let own = try await target.get(key).content else { return }
        for fence in fences where fence.created < own.created { try await change { $0.delete(.key(fence.key)) } }
    }

    /// Why a write has found that the condition does not hold.
    func loss() async -> any Error {
        guard (try? await fencesOfRoute())?.isEmpty != false else {
            return HoldfastError(
                .conflict, .notApplied, "another `holdfast make-mirror` has taken over the copy of these keys")
        }
        return CommandError(
            "the destination no longer has the key \(key) of this run. Unless another run has taken over, it was restored or rebuilt, or keys were deleted: delete the copied keys, and start again without --rev"
        )
    }

    /// If this fails, the next run deletes the key.
    func release() async { _ = try? await target.delete(.key(key)) }

    private func change(_ build: (inout Transaction.Operations) -> Void) async throws(HoldfastError) {
        _ = try await target.transaction {
            $0.when(isHeld)
            $0.then(build)
        }
    }

    private func route() async throws(HoldfastError) -> MakeMirrorRoute {
        MakeMirrorRoute(source: try await .init(of: source), prefix: prefix.bytes, newPrefix: newPrefix.bytes)
    }

    private func fencesOfRoute() async throws(HoldfastError) -> [KeyValue] {
        let own = try await route()
        return try await Self.runs(in: target).filter { own.isSame(as: $0.route) }.map(\.fence)
    }

    private static func runs(in cluster: HoldfastClient) async throws(HoldfastError) -> [(
        fence: KeyValue, route: MakeMirrorRoute
    )] {
        try await cluster.list(.prefix(Key(MirrorFenceKey.prefix))).content.compactMap { fence in
            MakeMirrorRoute(decoding: fence.value.bytes).map { (fence, $0) }
        }
    }
}
