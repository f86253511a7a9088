package import JSON

extension JSONValue {
    /// A number with this many decimal places.
    package static func fraction(_ number: Double, places: Int) -> Self {
        .decimal(DurationText.fixed(number, places: places))
    }
}
