/// An open proto3 enum: a number, with names for the values that are defined today.
///
/// Unknown numbers from a newer peer are kept, so that a server can report them instead of treating them as the default.
public protocol ProtobufEnum: RawRepresentable, Hashable, Sendable where RawValue == Int32 {
    init(rawValue: Int32)

    /// The numbers that have a name. They start at 0 and have no gap.
    static var definedNumbers: ClosedRange<Int32> { get }
}

extension ProtobufEnum {
    /// Whether the number has a name.
    @inlinable public var isDefined: Bool { Self.definedNumbers.contains(rawValue) }
}
