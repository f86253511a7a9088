public import Coordination
internal import MVCC
internal import Replica

/// One quota for a reader of `/metrics`.
public struct QuotaReport {
    public let quota: Quota
    /// Zero for the quota of a user.
    public let usage: QuotaUsage
    /// The number of requests of this member's clients that the quota has rejected.
    public let rejected: UInt64
    /// Whether the reader may see its prefix or user.
    public internal(set) var isNamed = true

    /// How much is used of its keys or of its bytes, whichever is more; nil if it limits neither.
    public var usedPercent: UInt64? {
        [(usage.keys, quota.keys), (usage.bytes, quota.bytes)].filter { $1 > 0 }.map { UInt64($0) * 100 / $1 }.max()
    }
}

extension ServiceHost {
    public func quotaReports() -> [QuotaReport] {
        let state = node.state
        return state.quotas.quotas.enumerated().map { position, quota in
            QuotaReport(
                quota: quota, usage: quota.isOfUser ? .zero : state.usage(ofQuotaAt: position),
                rejected: services.quotas.rejections(by: quota))
        }
    }

    /// Names the quotas that `quota list` shows to the client with these credentials. An invalid token counts as none.
    public func quotaReports(token: [UInt8]?, certificate: UserCertificate?) -> [QuotaReport] {
        let (knowsUsers, principal) = readerOfMetrics(token: token, certificate: certificate)
        return quotaReports().map { report in
            var report = report
            report.isNamed = knowsUsers && shows(report.quota, to: principal)
            return report
        }
    }

    func shows(_ quota: Quota, to principal: Principal?) -> Bool {
        guard quota.isOfUser else { return node.state.auth.readError(.prefix(quota.name), principal) == nil }
        return node.state.auth.adminError(principal) == nil || principal?.user.utf8 == quota.name
    }
}
