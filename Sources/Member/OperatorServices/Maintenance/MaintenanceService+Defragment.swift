internal import EtcdAPI
internal import GRPC
internal import Protobuf
internal import ServiceCore

/// etcdserverpb.Maintenance/Defragment: responds when the member has rewritten its files.
extension MaintenanceService {
    /// The calls that one rewrite serves, and those that need the next one because they came after it was requested.
    struct Defragmentations {
        var served: [Call]?
        var waiting: [Call] = []
    }

    private static let waitingMax = 64

    func defragment(_ call: Call) throws(RequestError) {
        guard defragmentations.waiting.count < Self.waitingMax else { throw RequestError(EtcdError.tooManyRequests) }
        defragmentations.waiting.append(call)
        requestRewrite()
    }

    private func requestRewrite() {
        guard defragmentations.served == nil, let first = defragmentations.waiting.first else { return }
        defragmentations = Defragmentations(served: defragmentations.waiting)
        first.memberFacts.rewriteFiles { [weak self] failure in
            guard let self else { return }
            for call in defragmentations.served.take() ?? [] {
                if let failure {
                    call.fail(RequestError(.failedPrecondition, "holdfast: the files are not rewritten: \(failure)"))
                } else {
                    call.respond(DefragmentResponse().encoded())
                }
            }
            requestRewrite()
        }
    }
}
