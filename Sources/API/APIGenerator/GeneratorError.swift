/// Why nothing was generated.
struct GeneratorError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }

    init(_ text: String, at place: Place) { description = "\(place.path):\(place.line): \(text)" }
}

/// A line of a definition.
struct Place {
    /// Below the folder of the definitions.
    let path: String
    let line: Int
}
