package import EtcdAPI
package import HoldfastAPI

/// Sees all calls of clients, with their messages. The simulation checks responses with it.
package protocol CallObserver: Sendable {
    /// Called before the first attempt. The returned observation receives the rest of the call, on the client's thread.
    func begin(_ call: ObservedCall) -> any CallObservation
}

package protocol CallObservation: AnyObject {
    /// - Parameter requestID: as in the metadata `holdfast-request-id`.
    func beganAttempt(requestID: String?)

    /// Not called for an attempt that the client has given up.
    func endedAttempt(_ end: CallEnd)

    /// A message of a stream.
    func received(_ message: [UInt8])

    /// Called once, after all attempts.
    ///
    /// - Parameter requestID: as in the metadata `holdfast-request-id`.
    func ended(_ end: ObservedCall.End, requestID: String?)
}

package struct ObservedCall: Sendable {
    package enum End: Sendable {
        /// `isShortened`: it is a stored result without the keys and values that the write read.
        case response([UInt8], isShortened: Bool)
        case error(Failure)
    }

    package struct Failure: Sendable {
        /// The name of a code of the client library.
        package let code: String
        package let message: String
        package let errorClass: ErrorClass
        package let etcdError: EtcdError?
        package let mayBeApplied: Bool
        /// Whether no other attempt of the call has reached a member.
        package let isOnlyAttempt: Bool

        package init(
            code: String, message: String, _ errorClass: ErrorClass, _ etcdError: EtcdError?, mayBeApplied: Bool,
            isOnlyAttempt: Bool
        ) {
            (self.code, self.message, self.errorClass, self.etcdError) = (code, message, errorClass, etcdError)
            (self.mayBeApplied, self.isOnlyAttempt) = (mayBeApplied, isOnlyAttempt)
        }
    }

    package let method: AnyMethod
    package let message: [UInt8]
    /// Distinguishes the clients that exist at the same time.
    package let client: ObjectIdentifier
    package let endpoints: [String]
    package let user: String?
    /// 0 for none.
    package let minRevision: Int64
    /// As in the metadata `holdfast-fence`.
    package let fences: [String]
    /// Other metadata.
    package let fields: [(name: String, value: String)]

    package init(
        _ method: AnyMethod, _ message: [UInt8], of client: ObjectIdentifier, endpoints: [String], user: String?,
        minRevision: Int64, fences: [String], fields: [(name: String, value: String)]
    ) {
        (self.method, self.message, self.client, self.endpoints) = (method, message, client, endpoints)
        (self.user, self.minRevision, self.fences, self.fields) = (user, minRevision, fences, fields)
    }
}
