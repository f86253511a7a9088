internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI

/// The only place where the client reads the text of an error: the fixed texts of etcd, of gRPC libraries, and in responses.
enum FixedErrors {
    /// The first row that matches counts.
    private static let rows: [(text: String, errorClass: ErrorClass, isRejection: Bool)] = [
        ("stream terminated by RST_STREAM…", .retry, false),
        ("grpc: received message …larger than max…", .tooLarge, true),
        ("grpc: trying to send message larger than max…", .split, false),
        ("trying to send message larger than max…", .split, false),
        ("grpc: …", .giveUp, false),
        ("unknown method … for service holdfast.v1.…", .featureLevel, true),

        // The reason of a canceled watch and the errors in a member's status are in responses, which have no trailers.
        ("holdfast: the quota of …", .quota, true),
        (Failover.unablePrefix + "…", .memberUnable, true),
        (Failover.slowPrefix + "…", .memberSlow, true),
        (Failover.diskFull, .diskFull, true),
    ]

    private static let patterns = rows.map { Pattern($0.text) }
    private static let etcdRejections: Set<EtcdError> = [.noLeader, .tooManyRequests, .noSpace]
    private static let rejections: Set<StatusCode> = [
        .invalidArgument, .notFound, .alreadyExists, .permissionDenied, .failedPrecondition, .outOfRange,
        .unimplemented, .unauthenticated,
    ]

    static func find(_ status: Status) -> (
        status: Status, etcdError: EtcdError?, errorClass: ErrorClass, isRejection: Bool
    ) {
        // etcd's snapshots and some other calls pass on the internal form of that error.
        if let error = status.message == "auth: permission denied"
            ? .permissionDenied : EtcdError(rawValue: status.message)
        {
            let code =
                status.code == .unknown ? StatusCode(rawValue: Int(error.code.rawValue)) ?? .unknown : status.code
            let isRejection = rejections.contains(code) || etcdRejections.contains(error)
            return (Status(code, error.message), error, ErrorClass(error), isRejection)
        }
        let (isRejection, text) = (rejections.contains(status.code), Array(status.message.utf8))
        if let row = patterns.firstIndex(where: { $0.matches(text) }).map({ rows[$0] }) {
            return (status, nil, row.errorClass, row.isRejection || (isRejection && row.errorClass != .retry))
        }
        return (status, nil, ErrorClass(statusCode: status.code.rawValue), isRejection)
    }

    /// etcd's reasons have the form in which gRPC libraries print an error. A member may add a cause to etcd's text instead.
    static func status(ofReason reason: String) -> Status {
        let text = Array(reason.utf8)
        let error = EtcdError.allCases.first {
            Pattern("rpc error: code = … desc = \($0.message)").matches(text)
                || Pattern("\($0.message): …").matches(text)
        }
        return Status(.unknown, error?.message ?? reason)
    }
}

/// A text in which `…` stands for any text.
private struct Pattern {
    private let parts: [[UInt8]]

    init(_ text: String) { parts = text.split(separator: "…", omittingEmptySubsequences: false).map { Array($0.utf8) } }

    func matches(_ text: [UInt8]) -> Bool {
        var rest = text[...]
        guard let first = parts.first, let last = parts.last, rest.starts(with: first) else { return false }
        guard parts.count > 1 else { return rest.count == first.count }
        for part in parts.dropLast() where !part.isEmpty {
            guard let place = rest.firstRange(of: part) else { return false }
            rest = rest[place.upperBound...]
        }
        return rest.suffix(last.count).elementsEqual(last)
    }
}
