/// One gRPC service of a member. It owns everything that its calls need, and runs on the member's event loop.
///
/// To add a service, write a type that conforms to this protocol and list it in `ServiceHost+All.swift`.
///
///     one request:       route ─► … ─► call.respond │ call.fail
///     several requests:  route ─► message … ─► halfClosed ─► call.finish │ call.fail
///     at any time:       cancelled
package protocol Service: AnyObject, SendableMetatype {
    init(_ member: ServiceHost)

    /// The methods that this service serves, with their handlers. It is read once.
    var routes: [Route] { get }

    /// A request of an open call.
    func message(_ message: UnsafeRawBufferPointer, _ call: Call)

    /// The client sends no more requests.
    func halfClosed(_ call: Call)

    /// The client has cancelled the call or disconnected, so its response is not needed any more. A call that waits
    /// needs nothing here: see ``ServiceHost/beginWait(of:for:amount:reading:end:)``.
    func cancelled(_ call: Call)

    /// The client has read what was sent, or there is room again for a message that was rejected.
    func writable(_ call: Call)

    /// Called in each turn of the event loop, after everything that the turn has applied.
    func endTurn()

    /// Called about once a second.
    func everySecond()

    /// Ends the threads of the service.
    func stop()
}

extension Service {
    package func message(_ message: UnsafeRawBufferPointer, _ call: Call) {}
    package func halfClosed(_ call: Call) {}
    package func cancelled(_ call: Call) {}
    package func writable(_ call: Call) {}
    package func endTurn() {}
    package func everySecond() {}
    package func stop() {}
}
