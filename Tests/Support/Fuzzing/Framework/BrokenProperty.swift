/// A property that must hold for any input was violated.
public struct BrokenProperty: Error, Hashable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}

/// Checks a property of the parser under test. Throws if the condition is false.
func require(_ condition: Bool, _ property: @autoclosure () -> String) throws {
    if !condition { throw BrokenProperty(property()) }
}

/// Requires two lists of results to be equal, and names the first difference.
func requireSame<Note: Equatable>(_ cut: [Note], _ whole: [Note], _ property: String) throws {
    guard cut != whole else { return }
    let place =
        zip(cut, whole).enumerated().first { $0.element.0 != $0.element.1 }?.offset ?? min(cut.count, whole.count)
    func shown(_ notes: [Note]) -> String { notes.indices.contains(place) ? "\(notes[place])" : "nothing" }
    throw BrokenProperty("\(property); result \(place) is \(shown(cut)), not \(shown(whole))")
}

/// Error messages must contain no control characters. Some have a second line that refers to the help.
func requirePlainText(_ message: String) throws {
    let isPlain = message.unicodeScalars.allSatisfy {
        $0 == "\n" || $0 == "\t" || $0.value >= 0x20 && !(0x7F...0x9F).contains($0.value)
    }
    try require(!message.isEmpty && isPlain, "an error is plain text: \(message.debugDescription)")
}
