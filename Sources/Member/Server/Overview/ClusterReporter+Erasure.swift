internal import BackupArchive
internal import Coordination
internal import HoldfastAPI
internal import MVCC
internal import Observability
internal import Replica
internal import Services

/// Reports where copies of the last erasure's data still exist.
extension ClusterReporter {
    /// The folders with a member's former files begin with this. An operator may need them, so no member deletes them.
    static let formerFilesPrefix = "before-"

    /// Adds what this member has rewritten, and its other copies.
    func describeErasure(in report: inout MemberReport) {
        let covered = member.rewriter.record.covered
        (report.rewrittenErasure, report.rewrittenRevision) = (covered.erasure, covered.keys)
        if let problem = member.rewriter.problem { report.problems.append(Finding(.warning, problem)) }
        guard let erasure = host.node.state.lastErasure else { return }
        let former = formerFolders.map { "\(member.process.folder)/\($0)" }
        report.notes += (former + (member.backups?.oldFiles.formerFolders ?? [])).map {
            "\($0) may have erased data. Delete it when you no longer need it."
        }
        if let (path, expiry) = member.backups?.lastBackup(before: erasure.index) {
            report.notes.append(
                "its backups up to \(path) and their log have erased data. It deletes the last of them after \(Self.text(of: expiry))."
            )
        } else if let path = member.backups?.oldFiles.lastLog(before: erasure.index) {
            report.notes.append(
                "the log beside its backups has erased data, in the files up to \(path). It deletes them after its next backup."
            )
        }
    }

    /// Nil if nothing was erased.
    var lastErasure: ClusterHealth.Erasure? {
        host.node.state.lastErasure.map {
            let time = $0.unixNanoseconds == 0 ? "" : " (\(Self.text(of: Int64($0.unixNanoseconds / 1_000_000_000))))"
            return ClusterHealth.Erasure(index: $0.index, revision: $0.revision.number, time: time)
        }
    }

    private static func text(of unixSeconds: Int64) -> String {
        Timestamp(millisecondsSince1970: unixSeconds * 1_000).text.dropLast(".000Z".count) + "Z"
    }
}
