internal import GRPC
internal import Protobuf

/// `google.rpc.Status` with `google.rpc.ErrorInfo` details, in which gRPC clients find the stable name of an error.
extension RequestError {
    /// The value of the trailer `holdfast-taken`: the numbers, counted from 1, of the request's changes whose value has
    /// another owner. The trailer is needed because the JSON API has no ``details``.
    public var takenParts: String? {
        let parts = reasons.filter { $0.code == "TAKEN" && $0.part > 0 }.map { String($0.part) }
        return parts.isEmpty ? nil : parts.joined(separator: ",")
    }

    public var details: [UInt8]? {
        guard !reasons.isEmpty else { return nil }
        var bytes: [UInt8] = []
        bytes.appendField(1, Int64(code.rawValue))
        bytes.appendField(2, message)
        for reason in reasons {
            bytes.appendMessage(3) { any in
                any.appendField(1, "type.googleapis.com/google.rpc.ErrorInfo")
                any.appendMessage(2) { info in
                    info.appendField(1, reason.code)
                    info.appendField(2, "holdfast")
                    for (name, number) in [("current", reason.current), ("part", Int64(reason.part))] where number != 0
                    {
                        info.appendMessage(3) { entry in
                            entry.appendField(1, name)
                            entry.appendField(2, String(number))
                        }
                    }
                }
            }
        }
        return bytes
    }
}
