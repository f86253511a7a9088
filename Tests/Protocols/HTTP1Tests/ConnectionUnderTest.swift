@testable import HTTP1

/// A wrapper for expectations: they copy values, and a connection is not copyable.
final class ConnectionUnderTest {
    private var connection: HTTP1Connection

    init(rejectionFields: @escaping (HTTP1Request?) -> [HTTP1Field] = { _ in [] }) {
        connection = HTTP1Connection(rejectionFields: rejectionFields, now: 0)
    }

    var deadline: UInt64? { connection.deadline }
    var wantsBytes: Bool { connection.wantsBytes }
    var inputBytes: Int { connection.input.count }
    var bodyCapacity: Int { connection.draft.body.capacity }

    func receive(_ text: String, now: UInt64 = 0) -> HTTP1Connection.Step {
        connection.receive(Array(text.utf8), now: now)
    }
    func receiveEnd() -> HTTP1Connection.Step { connection.receiveEnd(now: 0) }
    func respond(_ response: HTTP1Response, date: String? = nil, now: UInt64 = 0) -> HTTP1Connection.Step {
        connection.respond(response, date: date, now: now)
    }
    func refuse(_ text: String = "", with response: HTTP1Response) -> HTTP1Connection.Step {
        Array(text.utf8).withUnsafeBytes { connection.refuse($0, with: response) }
    }
    func expire(now: UInt64) -> HTTP1Connection.Step { connection.expire(now: now) }
}
