/// The keys that a request selects. Keys are byte strings in byte order.
public enum StoreKeySelection: Hashable, Sendable {
    case one([UInt8])
    /// From the first key up to but not including the second.
    case range([UInt8], [UInt8])
    /// This key and all after it; with an empty key, all keys.
    case from([UInt8])

    public static let all = StoreKeySelection.from([])
}
