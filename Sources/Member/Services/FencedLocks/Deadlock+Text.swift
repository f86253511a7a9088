public import Coordination
internal import LinuxSystem
public import MVCC

extension Deadlock {
    private static let holdersShownMax = 8

    /// For people: the cycle, and the command that ends it.
    ///
    /// - Parameter mayRead: locks that the reader may not see are not named.
    public func text(_ locks: LockView, mayRead: (KeyRange) -> Bool) -> String {
        func title(_ name: LockName) -> String {
            guard mayRead(name.range) else { return "another lock" }
            if case .election = name { return "election \(Self.word(name.bytes))" }
            return "lock \(Self.word(name.bytes))"
        }
        let steps = holders.prefix(Self.holdersShownMax).enumerated().map { position, holder in
            let label = mayRead(holder.name.range) ? locks.entry(holder.token, in: holder.name)?.label ?? [] : []
            let next = holders[(position + 1) % holders.count]
            return
                "the holder of \(title(holder.name))\(label.isEmpty ? "" : " (\(Self.shown(label)))") waits for \(title(next.name))"
        }
        let rest = holders.count > steps.count ? ", and \(holders.count - steps.count) more wait in turn" : ""
        let remedy =
            holders.first { mayRead($0.name.range) }.map {
                "To end it, run: holdfast lock --break \(Self.word($0.name.bytes))"
            }
        return
            "deadlock: \(steps.joined(separator: ", and "))\(rest). \(remedy ?? "`holdfast lock --list` names the locks.")"
    }

    /// The text goes into logs and terminals, so it has no control characters.
    private static func shown(_ bytes: [UInt8]) -> String {
        let scalars = String(decoding: bytes, as: UTF8.self).unicodeScalars.map { scalar in
            [.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
                ? scalar.escaped(asASCII: true) : String(scalar)
        }
        return scalars.joined()
    }

    private static func word(_ name: [UInt8]) -> String { ShellWord.quoted(shown(name)) }
}
