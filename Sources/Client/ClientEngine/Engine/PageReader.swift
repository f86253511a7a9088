internal import LinuxSystem
internal import Reactor

/// Reads one page from a member over HTTP/1.0, where the end of the connection marks the end of the page.
final class PageReader: ConnectionHandler {
    private static let bytesMax = 64 << 20

    private let deliver: (Result<[UInt8], HoldfastError>) -> Void
    private var response: [UInt8] = []
    private var isWhole = false
    private let isProbe: Bool

    init(
        _ path: String, of host: String, on connection: Connection,
        _ deliver: @escaping (Result<[UInt8], HoldfastError>) -> Void
    ) {
        (self.deliver, isProbe) = (deliver, path.hasPrefix("/health"))
        connection.handler = self
        connection.write(Array("GET \(path) HTTP/1.0\r\nHost: \(host)\r\n\r\n".utf8))
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        response += bytes
        if response.count > Self.bytesMax { connection.close() }
    }

    func peerFinished(_ connection: Connection) {
        isWhole = true
        connection.close()
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        guard isWhole else { return fail("incomplete response from the member: \(reason)") }
        do throws(HoldfastError) {
            deliver(.success(try Self.page(in: response, isProbe: isProbe)))
        } catch {
            deliver(.failure(error))
        }
    }

    /// The body of a complete response.
    ///
    /// - Parameter isProbe: whether a response with the status 503 counts as a page too.
    static func page(in response: [UInt8], isProbe: Bool = false) throws(HoldfastError) -> [UInt8] {
        let head = Array("\r\n\r\n".utf8)
        guard response.starts(with: Array("HTTP/1.".utf8)),
            let end = response.indices.first(where: { response[$0...].starts(with: head) })
        else { throw HoldfastError(.failed, .notApplied, "invalid response from the member: it is not HTTP") }
        let status = String(decoding: response.dropFirst(9).prefix(3), as: UTF8.self)
        guard status == "200" || (isProbe && status == "503") else {
            throw HoldfastError(.failed, .notApplied, "the member responded with HTTP status \(status)")
        }
        return Array(response[(end + head.count)...])
    }

    private func fail(_ text: String) { deliver(.failure(HoldfastError(.failed, .notApplied, text))) }
}
