internal import Coordination
internal import GRPC
internal import HoldfastAPI
internal import ServiceCore

/// holdfast.v1.Certificates.
extension AuthService {
    var routesOfCertificates: [Route] {
        [
            Route(.certificatesRevoke) { [self] request, call throws(RequestError) in
                let certificate = try UserCertificate(request)
                // A mirror copies the revocation of its own certificate.
                guard certificate.key != call.certificate?.key || member.isMigrating else {
                    throw RequestError(
                        .failedPrecondition,
                        "holdfast: this connection uses that certificate; issue a new one, and revoke the old one with it"
                    )
                }
                try member.write(.auth(.revokeCertificate(certificate)), call)
            },
            Route(.certificatesAccept) { [self] request, call throws(RequestError) in
                try member.write(.auth(.acceptCertificate(try UserCertificate(request))), call)
            },
        ]
    }
}

extension UserCertificate {
    fileprivate init(_ request: ClientCertificate) throws(RequestError) {
        guard request.keyHash.count == 32, request.user.utf8.count <= AuthLimits.nameBytesMax else {
            throw RequestError(
                .invalidArgument,
                "holdfast: key_hash has 32 bytes, and a name has at most \(AuthLimits.nameBytesMax) bytes")
        }
        self.init(
            of: UserName(request.user), keyHash: request.keyHash, subjectSerial: request.subjectSerial,
            CertificateValidity(begins: request.begins, ends: request.ends))
    }
}
