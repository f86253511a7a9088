internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Synchronization

/// Notices that the destination of `make-mirror` has lost copied keys.
final class MakeMirrorDestination: Sendable {
    private struct State {
        /// 0 until the cluster has named it.
        var history: UInt64 = 0
        var isEtcd = false
        var bookmark: String
        /// The revision of the bookmark.
        var confirmed: Int64 = 0
        /// The revision of the last write.
        var written: Int64 = 0
        var isReplaced = false
    }

    private let client: HoldfastClient
    private let state: Mutex<State>

    /// - Parameter bookmark: that of an earlier run.
    init(_ client: HoldfastClient, since bookmark: String) {
        self.client = client
        state = Mutex(State(bookmark: bookmark))
    }

    var isReplaced: Bool { state.withLock { $0.isReplaced } }
    var history: UInt64 { state.withLock { $0.history } }
    var bookmark: String { state.withLock { $0.bookmark } }

    func wrote(_ revision: Revision) throws {
        guard revision.number >= state.withLock({ exchange(&$0.written, with: revision.number) }) else { try fail() }
    }

    /// Afterwards the bookmark covers all writes.
    func confirmWrites() async throws {
        if state.withLock({ $0.history == 0 || $0.confirmed < $0.written }) { try await check() }
    }

    /// Throws once the cluster has lost data, also while nothing is copied.
    func watch() async throws {
        while true {
            try await client.clock.sleep(for: .seconds(1))
            // The next write reports an outage.
            do { try await check() } catch is HoldfastError {}
        }
    }

    func check() async throws {
        let known = state.withLock { $0 }
        guard !known.isEtcd else { return }
        let revision = known.confirmed < known.written ? Revision(known.written) : nil
        guard let now = try await client.timeAndHistory(at: revision, since: known.bookmark) else {
            return state.withLock { $0.isEtcd = true }
        }
        guard !now.setBack, now.history == 0 || [0, now.history].contains(known.history) else { try fail() }
        state.withLock {
            guard now.history != 0, case let reached = now.header?.revision ?? 0, reached >= $0.confirmed else {
                return
            }
            ($0.history, $0.bookmark, $0.confirmed) = (now.history, now.bookmark, reached)
        }
    }

    private func fail() throws -> Never {
        state.withLock { $0.isReplaced = true }
        throw MakeMirrorCopy.replaced("the destination")
    }
}
