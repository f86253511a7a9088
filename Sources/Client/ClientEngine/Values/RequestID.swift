/// Identifies a write, so that the cluster executes it only once.
///
/// The library gives every write one. Choose your own, such as the number of an order, to retry a write safely after
/// your program has restarted.
public struct RequestID: Hashable, Sendable, CustomStringConvertible {
    /// The cluster remembers a request ID that the application has chosen for at least this long after its first use,
    /// and for at most 1.5 times as long.
    public static let lifetime: Duration = .seconds(12 * 3_600)

    /// As in the metadata `holdfast-request-id`, but without an expiry.
    package let text: String
    /// When the ID was first used, in seconds since 1970.
    package var createdAt: Int64?
    /// In milliseconds of cluster time. Only an ID that another program has printed has one.
    package var expiry: UInt64?

    init(text: String) { self.text = text }

    /// An ID of the application. Use it for one write only, with the same contents each time.
    ///
    /// - Parameters:
    ///   - name: 1 to 128 bytes. Spaces, `%` and bytes that are not printable ASCII count three times.
    ///   - unixSeconds: a time before the ID was first sent, such as that of the order. With it, an ID that is older than ``lifetime`` is rejected.
    ///     Without it, such an ID counts as new.
    public init(_ name: String, createdAt unixSeconds: Int64? = nil) {
        text = "u/" + FencingToken.escaped(Array(name.utf8))
        createdAt = unixSeconds
    }

    /// Reads the text that ``description`` returns, such as that of ``HoldfastError/request`` in an earlier run of the program.
    public init?(description: String) {
        guard description.hasPrefix("c/") || description.hasPrefix("u/"),
            description.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else { return nil }
        text = description
    }

    /// Reads an ID as an error or the audit log prints it, which may have spaces and an expiry.
    package init?(printed: String) {
        let mark = printed.firstRange(of: ";expires=")
        let text = String(printed[..<(mark?.lowerBound ?? printed.endIndex)])
        guard text.hasPrefix("u/") || RequestID(description: text) != nil else { return nil }
        self.text = text
        expiry = mark.flatMap { UInt64(printed[$0.upperBound...]) }
    }

    /// The same ID for any expiry; nil if it has none.
    package var withoutExpiry: RequestID? { expiry == nil ? nil : RequestID(text: text) }

    public var description: String { text }

    package static let nameRule =
        "a name of 1 to 128 bytes; spaces, % and bytes that are not printable ASCII count three times"

    package var hasValidName: Bool { isNamed && (3...130).contains(text.utf8.count) }

    package var isNamed: Bool { text.hasPrefix("u/") }
}
