internal import CommandCore
internal import LinuxSystem

extension CommandContext {
    /// A member that hangs delays a benchmark for this long at most.
    private static let noticeTimeout = Duration.seconds(2)

    /// Says which of this program and the endpoints are debug builds, whose figures say nothing about Holdfast.
    func noteDebugBuilds() async {
        if let notice = BuildKind.current.notice { note(notice) }
        var brief = self
        brief.options.timeout = min(options.timeout, Self.noticeTimeout)
        await withDiscardingTaskGroup { [brief] group in
            for endpoint in options.endpoints {
                group.addTask {
                    guard (try? await brief.metric("holdfast_debug_build", of: endpoint)) == 1 else { return }
                    note("The member at \(endpoint) is not optimised, and is many times slower than a release build.")
                }
            }
        }
    }
}
