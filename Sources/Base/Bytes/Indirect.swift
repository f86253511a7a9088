/// A copy-on-write value stored on the heap: it takes one pointer, and a copy only increments a reference count.
/// A change copies the value only if the storage is shared.
///
/// For large parts of values that are passed on much more often than they are read.
///
/// Also for a member's whole state inside a value that requests do not pass through. The compiler generates code that
/// copies, moves and destroys each field of such a value, and optimising that code takes seconds for each type.
@propertyWrapper
public struct Indirect<Value: Sendable>: Sendable {
    /// Sendable because a `Box` is changed only while it has a single reference.
    @usableFromInline
    final class Box: @unchecked Sendable {
        // Accessed only through `Indirect`, whose own accesses the compiler has proven exclusive.
        @exclusivity(unchecked)
        @usableFromInline var value: Value

        @inlinable
        init(_ value: Value) { self.value = value }
    }

    @usableFromInline var box: Box

    @inlinable
    public init(_ value: Value) { box = Box(value) }

    @inlinable
    public init(wrappedValue: Value) { self.init(wrappedValue) }

    @inlinable
    public var wrappedValue: Value {
        _read { yield value }
        _modify { yield &value }
    }

    @inlinable
    public var value: Value {
        _read { yield box.value }
        _modify {
            if !isKnownUniquelyReferenced(&box) { box = Box(box.value) }
            yield &box.value
        }
    }
}

extension Indirect: Equatable where Value: Equatable {
    @inlinable
    public static func == (a: Indirect, b: Indirect) -> Bool { a.box === b.box || a.box.value == b.box.value }
}

extension Indirect: Hashable where Value: Hashable {
    @inlinable
    public func hash(into hasher: inout Hasher) { box.value.hash(into: &hasher) }
}
