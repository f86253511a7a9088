internal import Reactor
internal import TLS

/// Reads HTTP pages that members serve in addition to the API.
extension Engine {
    func readPage(
        _ path: String, of endpoint: String, _ deliver: @escaping (Result<[UInt8], HoldfastError>) -> Void
    ) {
        let timeout = configuration.requestTimeout
        func fail(_ text: String) { deliver(.failure(HoldfastError(.unavailable, .notApplied, text))) }
        guard let destination = Destination(endpoint: endpoint) else {
            return fail("\(endpoint) is not a valid endpoint: use host:port")
        }
        var options = DestinationAttempt.Options(within: min(timeout, configuration.connectTimeout))
        if configuration.isSecure(endpoint) {
            // ``PageReader`` does not support HTTP/2.
            var security = configuration.tls.options
            security.offersHTTP2 = false
            do throws(TLSError) {
                let context = try TLSContext(security, awaitingRenewal: configuration.renewalTimeout)
                let name = configuration.certificateName(of: endpoint)
                options.makeSession = { context.connect(to: name) }
            } catch {
                return fail("TLS cannot be used: \(error)")
            }
        }
        loop.connect(to: destination, options) { [unowned self] result in
            switch result {
            case .success(let connection):
                let timer = loop.schedule(after: timeout) { connection.close() }
                _ = PageReader(path, of: endpoint, on: connection) { [unowned self] page in
                    loop.cancel(timer)
                    deliver(page)
                }
            case .failure(let failure): fail("\(failure)")
            }
        }
    }
}
