package import Holdfast

/// The keys that a command applies to: `KEY`, `KEY END`, `KEY --prefix` or `KEY --from-key`.
package struct KeySelection: Hashable, Sendable {
    package static let prefix = Flag("prefix", "all keys that begin with KEY; \"\" selects all keys")
    package static let fromKey = Flag("from-key", "KEY and all keys after it")
    package static let words = ["KEY", "[END]"]

    package var range: KeyRange

    /// - Parameter position: the position of KEY among the arguments.
    package init(_ line: ParsedArguments, at position: Int = 0) throws(UsageError) {
        try line.reject([Self.prefix, Self.fromKey])
        let (isPrefix, isFrom) = (try line.has(Self.prefix), try line.has(Self.fromKey))
        let key = Key(try line.bytes(position))
        guard line.words.count > position + 1 else {
            range = isPrefix ? .prefix(key) : isFrom ? .from(key) : .key(key)
            guard !key.bytes.isEmpty || isPrefix || isFrom else {
                throw line.problem("KEY is empty; add --prefix to select all keys")
            }
            return
        }
        guard !isPrefix, !isFrom else { throw line.problem("END cannot be used with --prefix or --from-key") }
        let end = Key(try line.bytes(position + 1))
        guard key < end else { throw line.problem("END must be greater than KEY: no key lies between them") }
        range = .range(key..<end)
    }

    /// The key and range end for etcd's requests.
    package var bounds: (key: [UInt8], end: [UInt8]) { range.bounds }
}
