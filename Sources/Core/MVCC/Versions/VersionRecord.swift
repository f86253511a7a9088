/// One version with its key and value. It keeps its chunk, so do not hold it while the log changes: that would copy the open chunk.
struct VersionRecord: Sendable {
    let layout: VersionLayout
    let chunk: [UInt8]
    /// Empty if the value is in the chunk.
    let longValue: [UInt8]

    var id: VersionID { layout.id }
    var header: VersionHeader { layout.header }
    var created: Int64 { header.created }
    var modified: Int64 { header.modified }
    var version: Int64 { header.version }
    var lease: Int64 { header.lease }
    var isTombstone: Bool { header.isTombstone }

    var key: [UInt8] { withKey { [UInt8]($0) } }

    var value: [UInt8] { layout.hasLongValue ? longValue : withValue { [UInt8]($0) } }

    var keyValue: KeyValue { keyValue(key) }

    /// - Parameter key: its key, if the caller has it already.
    func keyValue(_ key: [UInt8]) -> KeyValue { header.keyValue(key, value) }

    @inline(__always)
    func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        let start = layout.keyStart
        return chunk.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[start..<(start &+ layout.keyCount)])) }
    }

    @inline(__always)
    func withValue<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        if layout.hasLongValue { return longValue.withUnsafeBytes(body) }
        let start = layout.keyStart &+ layout.keyCount
        return chunk.withUnsafeBytes {
            body(UnsafeRawBufferPointer(rebasing: $0[start..<(start &+ layout.valueCount)]))
        }
    }
}
