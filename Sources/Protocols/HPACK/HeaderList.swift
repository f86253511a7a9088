internal import Bytes

/// An ordered list of header fields in one flat buffer. It needs no allocation per field, and none at all once it has grown.
///
/// Names and values are bytes. Duplicates and order are kept.
public struct HeaderList: Sendable {
    /// Names and values, concatenated.
    @usableFromInline var bytes: [UInt8] = []
    @usableFromInline var fields: [HeaderField] = []

    /// The sum of both lengths plus 32 for each field, as SETTINGS_MAX_HEADER_LIST_SIZE counts.
    public internal(set) var accountedBytes = 0

    /// Whether a decoder keeps this list too, so that its memory cannot be used again.
    var isShared = false

    public init() {}

    /// A list of ASCII names and values, for constants and tests.
    public init(_ pairs: KeyValuePairs<String, String>) {
        for (name, value) in pairs { append(name: Array(name.utf8), value: Array(value.utf8)) }
    }

    @inlinable public var count: Int { fields.count }
    @inlinable public var isEmpty: Bool { fields.isEmpty }
    @inlinable public subscript(field index: Int) -> HeaderField { fields[index] }

    public mutating func append(name: [UInt8], value: [UInt8], marks: HeaderField.Marks = []) {
        let known = name.withUnsafeBytes { StaticTable.shared.recognise($0) }
        let spelled = name.withUnsafeBytes { name in value.withUnsafeBytes { Spelling.marks(name: name, value: $0) } }
        let start = UInt32(truncatingIfNeeded: bytes.count)
        bytes += name
        bytes += value
        append(
            HeaderField(
                start: start, nameCount: UInt32(truncatingIfNeeded: name.count),
                valueCount: UInt32(truncatingIfNeeded: value.count), name: known,
                marks: marks.subtracting(.spelling).union(spelled)))
    }

    public mutating func append(_ name: String, _ value: String, marks: HeaderField.Marks = []) {
        append(name: Array(name.utf8), value: Array(value.utf8), marks: marks)
    }

    /// Removes all fields and keeps the allocated memory.
    public mutating func removeAll() {
        guard !isShared else { return self = HeaderList() }
        guard !isEmpty || !bytes.isEmpty else { return }
        bytes.removeAll(keepingCapacity: true)
        fields.removeAll(keepingCapacity: true)
        accountedBytes = 0
    }

    /// A copy without the fields of some names. It uses only as much memory as it needs, and none if no field is left.
    public func compacted(leavingOut isLeftOut: (KnownName) -> Bool) -> HeaderList {
        var (count, size) = (0, 0)
        for field in fields where !isLeftOut(field.name) {
            count &+= 1
            size &+= Int(field.nameCount) &+ Int(field.valueCount)
        }
        var copy = HeaderList()
        guard count > 0 else { return copy }
        copy.fields.reserveCapacity(count)
        copy.bytes.reserveCapacity(size)
        for field in fields where !isLeftOut(field.name) {
            var moved = field
            moved.start = UInt32(truncatingIfNeeded: copy.bytes.count)
            copy.bytes.append(contentsOf: bytes[field.range])
            copy.append(moved)
        }
        return copy
    }

    public func name(at index: Int) -> [UInt8] { Array(bytes[fields[index].nameRange]) }
    public func value(at index: Int) -> [UInt8] { Array(bytes[fields[index].valueRange]) }

    /// The index of the first field with this name.
    @inlinable
    public func firstIndex(of name: KnownName) -> Int? {
        for index in fields.indices where fields[index].name == name { return index }
        return nil
    }

    /// The index of the first field with this name, given as bytes.
    public func firstIndex(of name: [UInt8]) -> Int? {
        for index in fields.indices where Int(fields[index].nameCount) == name.count {
            if withName(at: index, { own in name.withUnsafeBytes(own.isEqual) }) { return index }
        }
        return nil
    }

    public func first(_ name: KnownName) -> [UInt8]? { firstIndex(of: name).map(value(at:)) }
    public func first(_ name: String) -> [UInt8]? { firstIndex(of: Array(name.utf8)).map(value(at:)) }

    /// Calls `body` with the bytes of the value at `index`, which are valid only during the call.
    @inlinable
    public func withValue<Result>(at index: Int, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        let range = fields[index].valueRange
        return bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    /// Calls `body` with the bytes of the name at `index`, which are valid only during the call.
    @inlinable
    public func withName<Result>(at index: Int, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        let range = fields[index].nameRange
        return bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    /// Whether the value at `index` is exactly this text.
    @inlinable
    public func value(at index: Int, equals text: StaticString) -> Bool {
        withValue(at: index) { value in
            guard value.count == text.utf8CodeUnitCount else { return false }
            for position in 0..<value.count where value[position] != text.utf8Start[position] { return false }
            return true
        }
    }

    /// Makes room for the request of a gRPC client, instead of growing to it in ten steps.
    mutating func reserveUsualCapacity() {
        bytes.reserveCapacity(200)
        fields.reserveCapacity(8)
    }

    mutating func append(_ field: HeaderField) {
        fields.append(field)
        accountedBytes &+= field.accountedBytes
    }
}

extension HeaderList: Equatable {
    /// Whether both have the same names and values in the same order.
    public static func == (left: Self, right: Self) -> Bool {
        guard left.count == right.count else { return false }
        return left.fields.indices.allSatisfy { index in
            let (mine, theirs) = (left.fields[index], right.fields[index])
            return mine.nameCount == theirs.nameCount
                && left.bytes[mine.range].elementsEqual(right.bytes[theirs.range])
        }
    }
}

extension HeaderList: CustomStringConvertible {
    public var description: String {
        fields.indices.map { index in
            "\(String(decoding: name(at: index), as: UTF8.self)): \(String(decoding: value(at: index), as: UTF8.self))"
        }.joined(separator: "\n")
    }
}
