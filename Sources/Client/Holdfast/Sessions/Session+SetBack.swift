internal import HoldfastAPI

extension Session {
    private static let historyInterval = Duration.seconds(1)

    /// Ends the session if the cluster is set back, until the task is cancelled.
    ///
    /// The cluster has then lost the session's latest releases. Those queue items and partitions stay taken until its lease ends.
    func endAtSetBack() async {
        let reader = client.reading(ReaderCursor(acceptsRestore: true))
        repeat {
            do throws(HoldfastError) {
                _ = try await reader.time(for: TimeRequest())
            } catch {
                // etcd does not have the call.
                if error.code == .unsupported { return }
                guard error.isOfOtherHistory else { continue }
                return end(HoldfastError(.sessionExpired, .notApplied, "the cluster was set back"))
            }
        } while (try? await client.pause(for: Self.historyInterval)) != nil
    }
}
