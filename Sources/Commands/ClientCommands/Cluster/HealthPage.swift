internal import Holdfast
internal import JSON

/// What a member says at `/health`.
struct HealthPage: Hashable, Sendable {
    /// Nil if the member is healthy.
    let problem: String?

    init(problem: String?) { self.problem = problem }

    init(_ page: [UInt8]) throws(HoldfastError) {
        var fields: [String: String] = [:]
        do {
            try page.withUnsafeBytes { bytes in
                var reader = JSONReader(bytes)
                try reader.beginObject()
                while let name = try reader.nextName() { fields[name] = try reader.readString() }
            }
        } catch {
            throw HoldfastError(.failed, .notApplied, "invalid response at /health")
        }
        let reason = fields["reason"] ?? ""
        problem =
            switch (fields["health"], reason) {
            case ("true", _): nil
            case (_, "RAFT NO LEADER"): "has no leader"
            case (_, "RAFT NO QUORUM FOR WRITES"): "has a leader, but no quorum can store entries"
            case (_, _) where reason.hasPrefix("DISK FULL:"): "has \(reason.dropFirst("DISK FULL:".count))"
            default: "is not healthy: \(reason)"
            }
    }
}
