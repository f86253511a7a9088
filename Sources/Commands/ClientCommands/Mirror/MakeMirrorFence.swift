internal import Bytes
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// A key in the destination that names the latest run of `make-mirror`. Without it, a late write of an earlier run would replace a newer value.
struct MakeMirrorFence: Sendable {
    private static let claimsMax = 3

    private let client: HoldfastClient
    private let key: Key
    private let run = Value(String(SystemRandom.seed(), radix: 16))

    /// Runs with another source or other prefixes have another key.
    init(in client: HoldfastClient, source: UInt64, prefix: Key, newPrefix: Key) {
        var hash = StableHash()
        hash.add(Array("\(source) \(prefix.bytes.count) ".utf8) + prefix.bytes + newPrefix.bytes)
        self.client = client
        key = Key(MirrorFenceKey.prefix + String(hash.value, radix: 16).utf8)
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
