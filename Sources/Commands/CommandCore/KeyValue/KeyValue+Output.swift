package import EtcdAPI
package import Holdfast
package import JSON

extension ByteNotation {
    /// The text for a value, or for any other arbitrary bytes.
    package func text(_ bytes: [UInt8]) -> String { String(decoding: write(bytes), as: UTF8.self) }

    package func text(key: [UInt8]) -> String { String(decoding: writeKey(key), as: UTF8.self) }

    /// Each key and each value on its own line.
    package func lines(_ keyValues: [EtcdAPI.KeyValue]) -> Lines {
        var lines = Lines()
        for keyValue in keyValues {
            lines.add(writeKey(keyValue.key))
            lines.add(write(keyValue.value))
        }
        return lines
    }

    package func lines(_ keyValues: [Holdfast.KeyValue]) -> Lines {
        var lines = Lines()
        for keyValue in keyValues {
            lines.add(writeKey(keyValue.key.bytes))
            lines.add(write(keyValue.value.bytes))
        }
        return lines
    }

    package func table(_ keyValues: [EtcdAPI.KeyValue]) -> TextTable {
        TextTable(
            ["key", "value", "created", "modified", "version", "lease"],
            keyValues.map {
                [
                    text(key: $0.key), text($0.value), "\($0.createRevision)", "\($0.modRevision)", "\($0.version)",
                    $0.lease == 0 ? "" : LeaseID($0.lease).description,
                ]
            })
    }

    package func table(_ keyValues: [Holdfast.KeyValue]) -> TextTable {
        TextTable(
            ["key", "value", "created", "modified", "version", "lease"],
            keyValues.map {
                [
                    text(key: $0.key.bytes), text($0.value.bytes), "\($0.created)", "\($0.modified)", "\($0.version)",
                    $0.lease?.description ?? "",
                ]
            })
    }
}

extension JSONValue {
    package init(_ keyValue: Holdfast.KeyValue) {
        self = .members([
            "key": .bytes(keyValue.key.bytes), "create_revision": .number(keyValue.created.number),
            "mod_revision": .number(keyValue.modified.number), "version": .number(keyValue.version),
            "value": keyValue.value.bytes.isEmpty ? nil : .bytes(keyValue.value.bytes),
            "lease": keyValue.lease.map { .number($0.number) },
        ])
    }

    /// The header in etcdctl's JSON, with the revision of the store to which a response refers.
    package static func header(_ revision: Revision) -> JSONValue {
        .members(["revision": .number(revision.number)])
    }
}
