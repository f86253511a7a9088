internal import BackupArchive
internal import Bytes
internal import JSON
internal import Observability
internal import Server

/// The output of `snapshot list`.
struct BackupList {
    let ranges: [RestorableRange]

    var table: String {
        BackupSummary.table(
            ["BACKUP", "REVISION", "SIZE", "LOG UP TO"],
            ranges.map { range in
                // The time of a backup is rounded up, and its log may end before that.
                let hasTime = range.listedEndUnixMilliseconds >= range.backup.unixSeconds * 1_000
                let end =
                    (hasTime ? "\(Self.time(range.listedEndUnixMilliseconds)), or " : "")
                    + "revision \(range.lastRevision ?? 0)"
                let hasLog =
                    range.lastUnixMilliseconds > range.backup.unixSeconds * 1_000
                    || range.lastRevision != range.revision
                let rest =
                    range.keyError.map { $0.lacksKey ? "; more needs another --identity" : "; \($0.message.printable)" }
                    ?? ""
                let problem = range.keyError.map { $0.lacksKey ? "no key" : "unreadable" } ?? "damaged"
                return [
                    range.path.split(separator: "/").suffix(2).joined(separator: "/").printable,
                    range.isTruncated ? "damaged" : range.revision.map(String.init) ?? problem,
                    SizeText.decimal(range.backup.bytes),
                    range.reachesNext ? "the next backup" : (hasLog ? end : "none") + rest,
                ]
            })
    }

    var json: String {
        let objects: [JSONValue] = ranges.map { range in
            .members([
                "path": .text(range.path), "time": .text(Self.time(range.backup.unixSeconds * 1_000)),
                "revision": range.isTruncated ? nil : range.revision.map { .number($0) },
                "bytes": .number(range.backup.bytes),
                "last_time": .text(Self.time(range.listedEndUnixMilliseconds)),
                "last_revision": range.lastRevision.map { .number($0) },
                "reaches_next": .flag(range.reachesNext),
                "key_error": range.keyError.map { .text($0.message) },
            ])
        }
        return String(decoding: JSONValue.array(objects).encoded, as: UTF8.self) + "\n"
    }

    private static func time(_ milliseconds: Int64) -> String { Timestamp(millisecondsSince1970: milliseconds).text }
}
