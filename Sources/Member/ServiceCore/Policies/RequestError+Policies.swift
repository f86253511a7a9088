internal import Coordination
internal import GRPC
internal import MVCC

extension RequestError {
    /// Rejects an invalid name, because members would stop at a log entry with it.
    package static func checkPolicyName(_ name: [UInt8]) throws(RequestError) {
        guard name.count > PolicyCommand.nameBytesMax || SystemKeyspace.contains(name) else { return }
        throw RequestError(
            .invalidArgument,
            "holdfast: a prefix or user may have \(PolicyCommand.nameBytesMax) bytes, and may not begin with \\0holdfast/"
        )
    }
}
