internal import Bytes
internal import Coordination
internal import EtcdFiles
internal import MVCC
internal import Server

/// The output of `snapshot status`, with etcd's names.
struct BackupSummary {
    let hash: UInt32
    let sha256: String
    let revision: Int64
    /// The number of the users' current keys.
    let totalKeys: Int
    let totalBytes: Int
    /// 0 for a snapshot of etcd, which names no cluster.
    let clusterID: UInt64

    init(_ backup: BackupFile) {
        hash = backup.statusHash
        sha256 = backup.digest.bytes.map { Self.hexadecimal(UInt64($0), digits: 2) }.joined()
        revision = backup.revision.number
        totalKeys = backup.state.view.keyCount
        totalBytes = backup.statusBytes
        clusterID = backup.clusterID ?? 0
    }

    var json: String {
        "{\"hash\":\(hash),\"revision\":\(revision),\"totalKey\":\(totalKeys),\"totalSize\":\(totalBytes),"
            + "\"sha256\":\"\(sha256)\",\"clusterId\":\"\(Self.hexadecimal(clusterID, digits: 16))\"}\n"
    }

    /// As `etcdctl snapshot status` prints it.
    var line: String { "\(String(hash, radix: 16)), \(revision), \(totalKeys), \(SizeText.decimal(totalBytes))\n" }

    var fields: String {
        "\"Hash\" : \(hash)\n\"Revision\" : \(revision)\n\"Keys\" : \(totalKeys)\n\"Size\" : \(totalBytes)\n"
    }

    var table: String {
        Self.table(
            ["HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"],
            [[Self.hexadecimal(UInt64(hash), digits: 8), "\(revision)", "\(totalKeys)", SizeText.decimal(totalBytes)]])
    }

    static func table(_ titles: [String], _ rows: [[String]]) -> String {
        let widths = titles.indices.map { column in ([titles] + rows).map { $0[column].count }.max() ?? 0 }
        let rule = "+" + widths.map { String(repeating: "-", count: $0 + 2) + "+" }.joined() + "\n"
        func row(_ texts: [String]) -> String {
            "|"
                + zip(texts, widths).map { " " + String(repeating: " ", count: $1 - $0.count) + $0 + " |" }.joined()
                + "\n"
        }
        return rule + row(titles) + rule + rows.map(row).joined() + rule
    }

    private static func hexadecimal(_ number: UInt64, digits: Int) -> String {
        let text = String(number, radix: 16)
        return String(repeating: "0", count: max(0, digits - text.count)) + text
    }
}
