/// The value of `--memory-limit`.
public enum MemoryLimit: Hashable, Sendable {
    case automatic
    case unlimited
    case bytes(Int)

    /// Less leaves no room for a store beside the log and the clients.
    public static let bytesMin = 128 << 20
    /// More than any machine has, and safe to multiply.
    public static let bytesMax = 1 << 50

    /// - Parameter available: the memory of the cgroup or of the machine. A tenth of it is left to the kernel's buffers.
    public func bytes(available: Int) -> Int {
        switch self {
        case .automatic: min(available, Self.bytesMax) / 10 * 9
        case .unlimited: Self.bytesMax
        case .bytes(let bytes): bytes
        }
    }

    /// A number of bytes, with a unit as people or Kubernetes write it: `2GiB`, `1.5 GB`, `512Mi`.
    init?(_ text: String) {
        let rest = text.lowercased().filter { !$0.isWhitespace }
        if rest == "auto" || rest == "0" || rest.isEmpty || rest == "-1" {
            self = rest == "-1" ? .unlimited : .automatic
            return
        }
        let digits = rest.prefix { $0.isNumber || $0 == "." }
        var unit = rest.dropFirst(digits.count)
        if unit.last == "b" { unit.removeLast() }
        let factors: [Substring: Double] = [
            "": 1, "k": 1e3, "m": 1e6, "g": 1e9, "t": 1e12, "ki": 0x1p10, "mi": 0x1p20, "gi": 0x1p30, "ti": 0x1p40,
        ]
        guard let number = Double(digits), let factor = factors[unit],
            (Double(Self.bytesMin)...Double(Self.bytesMax)).contains(number * factor)
        else { return nil }
        self = .bytes(Int(number * factor))
    }
}
