/// Writes numbers of things.
public enum CountText {
    /// Such as "1 copy" or "3 copies".
    ///
    /// - Parameter plural: if it is not `singular` and an s.
    public static func text(_ count: Int, _ singular: String, _ plural: String? = nil) -> String {
        "\(count) \(count == 1 ? singular : plural ?? singular + "s")"
    }
}
