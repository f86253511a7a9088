/// Why a key or an encrypted file cannot be used.
public struct AgeError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
    /// Whether the file itself is at fault. Otherwise it may open with another key or program.
    public let isDamage: Bool

    init(_ description: String, isDamage: Bool = false) { (self.description, self.isDamage) = (description, isDamage) }

    static func damaged(_ what: String) -> AgeError { AgeError("it is damaged: \(what)", isDamage: true) }

    func about(_ path: String) -> AgeError { AgeError("\(path): \(description)", isDamage: isDamage) }
}
