internal import HoldfastAPI

extension Session {
    private static let historyInterval = Duration.seconds(1)

    /// Ends the session if the cluster is set back, until the task is cancelled.
    ///
    /// The cluster has then lost the session's latest releases. Those queue items and partitions stay taken until its lease ends.
    func endAtSetBack() async {
        var known: StreamHistory?
        repeat {
            do throws(HoldfastError) {
                guard let now = try await StreamHistory(of: client, after: known) else {
                    // etcd does not have the call. Any other rejection may pass.
                    if try await client.timeAndHistory() == nil { return }
                    continue
                }
                // A new cluster has none yet.
                guard !now.time.bookmark.isEmpty else { continue }
                if let known, !now.continues(known) {
                    return end(HoldfastError(.sessionExpired, .notApplied, "the cluster was set back"))
                }
                known = now
            } catch {
                continue
            }
        } while (try? await client.pause(for: Self.historyInterval)) != nil
    }
}
