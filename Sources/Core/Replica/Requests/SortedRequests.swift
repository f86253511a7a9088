/// Requests grouped by how they are processed, each group in order of arrival.
struct SortedRequests {
    var writes: [Request] = []
    var reads: [Request] = []
    /// Membership changes and leadership transfers, each handled alone.
    var operations: [Request] = []

    mutating func append(_ request: Request) {
        switch request.operation {
        case .write: writes.append(request)
        case .read: reads.append(request)
        case .changeMembership, .transferLeadership: operations.append(request)
        }
    }
}
