internal import Bytes

/// All buckets of a small database in memory, so that tests and fuzzing can make and change files record by record.
package struct BoltContents: Equatable {
    package var buckets: [String: [[UInt8]: [UInt8]]] = [:]

    package init() {}

    package init(reading file: [UInt8]) throws(BackupFileError) {
        var reader = try BoltReader(FileContents(file))
        for bucket in try reader.buckets() {
            var entries: [[UInt8]: [UInt8]] = [:]
            try reader.forEach(in: bucket) { key, value, _ in entries[Array(key)] = Array(value) }
            buckets[String(decoding: bucket.name, as: UTF8.self)] = entries
        }
    }

    /// The database without a hash at its end.
    package var database: [UInt8] {
        var measuring = BoltWriter()
        var writing = BoltWriter(write(to: &measuring))
        _ = write(to: &writing)
        return writing.output
    }

    /// The database with its SHA-256, as `etcdctl snapshot save` writes it.
    package var snapshot: [UInt8] {
        let bytes = database
        return bytes + SHA256.of(bytes).bytes
    }

    private func write(to writer: inout BoltWriter) -> BoltWriter.Layout {
        for (name, entries) in buckets.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
            for (key, value) in entries.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                writer.add(key: key, value: value)
            }
            writer.endBucket(named: name)
        }
        return writer.finish()
    }
}
