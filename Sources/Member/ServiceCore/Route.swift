package import EtcdAPI
internal import Protobuf

/// The handler of one method. An error that it throws ends the call.
package struct Route {
    enum Handler {
        /// For a call whose only request has arrived.
        case request((UnsafeRawBufferPointer, Call) throws(RequestError) -> Void)
        /// For a call whose requests follow, each with ``Service/message(_:_:)``.
        case open((Call) throws(RequestError) -> Void)
    }

    let method: AnyMethod
    let handler: Handler

    private init(_ method: AnyMethod, handler: Handler) { (self.method, self.handler) = (method, handler) }

    /// The handler gets the decoded request, and responds to the call now or later.
    package init<Request, Response>(
        _ method: Method<Request, Response>, _ handle: @escaping (Request, Call) throws(RequestError) -> Void
    ) {
        self = .encoded(method) { message, call throws(RequestError) in try handle(ServiceHost.decode(message), call) }
    }

    /// The handler returns the response.
    package static func returning<Request, Response>(
        _ method: Method<Request, Response>, _ handle: @escaping (Request, Call) throws(RequestError) -> Response
    ) -> Route {
        Route(method) { request, call throws(RequestError) in call.respond(try handle(request, call).encoded()) }
    }

    /// The handler decodes the request itself: without allocations, or because it needs the bytes too.
    package static func encoded(
        _ method: AnyMethod, _ handle: @escaping (UnsafeRawBufferPointer, Call) throws(RequestError) -> Void
    ) -> Route { Route(method, handler: .request(handle)) }

    /// For a method with a stream of requests.
    package static func opening(_ method: AnyMethod, _ handle: @escaping (Call) throws(RequestError) -> Void) -> Route {
        Route(method, handler: .open(handle))
    }
}

extension ServiceHost {
    /// The route of a linearizable read whose response may be large: see ``list(_:_:)``.
    package func listing<Request, Response>(
        _ method: Method<Request, Response>, _ read: @escaping (Request, Call) throws(RequestError) -> Response
    ) -> Route {
        Route(method) { [unowned self] request, call in
            list(call) { () throws(RequestError) in call.respond(try read(request, call).encoded()) }
        }
    }
}
