public import Coordination
public import MVCC
internal import ServiceCore

extension Deadlock {
    /// The kind of `ClusterHealth.Problem` that a deadlock is.
    package static let kind = "deadlock"
    private static let holdersShownMax = 8

    /// Describes the cycle, and the command that ends it.
    ///
    /// - Parameter mayRead: locks that the reader may not see are not named.
    public func text(_ locks: LockView, mayRead: (KeyRange) -> Bool) -> String {
        let remedy = command(locks, mayRead: mayRead).map { "To end it, run: \($0)" }
        return "\(cycle(locks, mayRead: mayRead)). \(remedy ?? "`holdfast lock --list` names the locks.")"
    }

    package func cycle(_ locks: LockView, mayRead: (KeyRange) -> Bool) -> String {
        func title(_ name: LockName) -> String { mayRead(name.range) ? NameText.title(name) : "another lock" }
        let steps = holders.prefix(Self.holdersShownMax).enumerated().map { position, holder in
            let label = mayRead(holder.name.range) ? locks.entry(holder.token, in: holder.name)?.label ?? [] : []
            let next = holders[(position + 1) % holders.count]
            return
                "the holder of \(title(holder.name))\(label.isEmpty ? "" : " (\(NameText.label(label)))") waits for \(title(next.name))"
        }
        let rest = holders.count > steps.count ? ", and \(holders.count - steps.count) more wait in turn" : ""
        return "deadlock: \(steps.joined(separator: ", and "))\(rest)"
    }

    /// Nil if the reader may see none of the locks.
    package func command(_ locks: LockView, mayRead: (KeyRange) -> Bool) -> String? {
        holders.first { mayRead($0.name.range) }.map {
            NameText.breaking(locks.lease(of: $0.token, in: $0.name), with: "lock --break", $0.name.bytes)
        }
    }
}
