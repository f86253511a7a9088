internal import Bytes
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// A key in the destination that names the latest run of `make-mirror`. Without it, a late write of an earlier run would replace a newer value.
struct MakeMirrorFence: Sendable {
    private static let claimsMax = 3

    private let client: HoldfastClient
    private let key: Key
    /// A random number and the route.
    private let run: Value

    /// Runs with other data or other prefixes have another key.
    init(in client: HoldfastClient, data: UInt64, _ route: MakeMirrorRoute) {
        var hash = StableHash()
        hash.add(Array("\(data) \(route.prefix.count) ".utf8) + route.prefix + route.newPrefix)
        self.client = client
        key = Key(MirrorFenceKey.prefix + String(hash.value, radix: 16).utf8)
        run = Value(Array("\(SystemRandom.seed()) ".utf8) + route.encoded)
    }

    /// Fails if a run has a fence in the source, and copies the keys of this route back from the destination.
    static func rejectLoop(of route: MakeMirrorRoute, to destination: UInt64, in source: HoldfastClient) async throws {
        let fences = try await source.unlessRejected { () throws(HoldfastError) in
            try await source.list(.prefix(Key(MirrorFenceKey.prefix))).content
        }
        for fence in fences ?? [] {
            guard let other = MakeMirrorRoute(decoding: fence.value.bytes.drop { $0 != UInt8(ascii: " ") }.dropFirst()),
                other.source == destination, other.feeds(route), route.feeds(other)
            else { continue }
            throw CommandError(
                "another `holdfast make-mirror` copies these keys in the opposite direction, so old values would replace new ones. If it has ended, delete the key \(UsageError.quoted("\(fence.key)")) in the source"
            )
        }
    }

    /// Whether another run has it, or was killed.
    func exists() async throws(HoldfastError) -> Bool {
        try await client.unlessRejected { () throws(HoldfastError) in try await client.count(.key(key)).content } == 1
    }

    var isHeld: Transaction.Condition { .value(key, equals: run) }

    /// Ends earlier runs. The write has a condition, because it may arrive late too.
    ///
    /// - Returns: false if the user has no permission for the key.
    func claim() async throws(HoldfastError) -> Bool {
        do throws(HoldfastError) {
            for _ in 0..<Self.claimsMax {
                let found = try await client.get(key).content
                let outcome = try await client.transaction {
                    $0.when(.revision(key, equals: found?.modified ?? Revision(0)))
                    $0.then { $0.put(key, run) }
                }
                if case .succeeded = outcome { return true }
            }
        } catch {
            guard error.code == .permissionDenied else { throw error }
            return false
        }
        throw Self.takenOver
    }

    /// Why a write has found that the condition does not hold.
    func loss() async -> any Error {
        guard (try? await client.get(key).content) == nil else { return Self.takenOver }
        return CommandError(
            "the destination no longer has the key \(key) of this run. Unless another run has taken over, it was restored or rebuilt, or keys were deleted: delete the copied keys, and start again without --rev"
        )
    }

    /// If this fails, the next run replaces the key.
    func release() async {
        _ = try? await client.transaction {
            $0.when(isHeld)
            $0.then { $0.delete(.key(key)) }
        }
    }

    private static let takenOver = HoldfastError(
        .conflict, .notApplied, "another `holdfast make-mirror` has taken over the copy of these keys")
}
