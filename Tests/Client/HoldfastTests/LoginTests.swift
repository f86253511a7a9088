import EtcdAPI
import GRPC
import Protobuf
import TestKit
import Testing

@testable import ClientCore
@testable import Holdfast
@testable import ClientEngine

@Suite struct LoginTests {
    private func error(_ code: StatusCode, _ error: EtcdError) -> HoldfastError {
        HoldfastError(Status(code, error.message), trailers: Metadata(), mayBeApplied: false)
    }

    @Test func `calls that are repeated during a new login still carry a token, but the login does not`() {
        var login = Login()
        let call = PendingCall(
            .init(number: 1), CallRequest(method: .kvPut, message: [], timeout: .seconds(1), grants: .none)
        ) { _ in
        }
        var response = AuthenticateResponse()
        response.token = "old"
        _ = login.admit(call)
        _ = login.responded(.success(CallResponse(message: response.encoded(), sentAt: 0)))
        call.token = login.token
        login.forgetToken(of: call)
        expectEqual(login.admit(call), .mustRequest)
        expectEqual(login.token(for: .kvPut), "old")
        expectNil(login.token(for: .authenticate))
    }

    @Test func `a login that fails by a full disk or by changing users is an outage`() {
        expectTrue(error(.resourceExhausted, .noSpace).isOutage)
        expectTrue(error(.invalidArgument, .authOldRevision).isOutage)
        expectTrue(!error(.invalidArgument, .authenticationFailed).isOutage)
    }
}
