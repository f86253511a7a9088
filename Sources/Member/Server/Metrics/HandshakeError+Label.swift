internal import PeerTransport

extension PeerTransport.HandshakeError {
    /// The reason's label in `holdfast_peer_rejections_total`.
    var label: String {
        switch self {
        case .memberInUse: "copy"
        case .staleIncarnation: "older_copy"
        case .wrongStore: "other_directory"
        case .removed: "removed"
        case .wrongCluster: "other_cluster"
        case .wrongAddressee: "wrong_address"
        case .noCommonVersion: "version"
        case .malformedHello: "malformed"
        case .busy: "busy"
        case .notReady: "not_ready"
        case .unknown: "unknown"
        }
    }
}
