package import ClientCore

/// What the simulation attaches to clients, also to those that a command creates.
package struct Instruments: Sendable {
    /// The instruments of clients whose configuration is created in this task.
    @TaskLocal package static var current = Instruments()

    package let observer: (any CallObserver)?
    let faults: (any CallFaultSource)?
    private let sliceMax: Int

    /// - Parameter sliceMax: limits the size of pages and batches, so that a few keys fill many of them.
    package init(observer: (any CallObserver)? = nil, faults: (any CallFaultSource)? = nil, sliceMax: Int = .max) {
        (self.observer, self.faults, self.sliceMax) = (observer, faults, sliceMax)
    }

    package func slice(_ usual: Int) -> Int { min(usual, sliceMax) }
}

extension PendingCall {
    func beginObservation(by observer: any CallObserver, in engine: Engine) {
        let configuration = engine.configuration
        observation = observer.begin(
            ObservedCall(
                request.method, request.message, of: ObjectIdentifier(engine), endpoints: configuration.endpoints,
                user: configuration.user?.name, minRevision: request.minRevision?.number ?? 0, fences: fences,
                fields: request.fields))
    }

    /// Gives the result to the owner of the call.
    func finish(_ result: CallResult) {
        if let observation {
            switch result {
            case .success(let response):
                observation.ended(.response(response.message, isShortened: response.isShortened), requestID: idText)
            case .failure(let error):
                let failure = ObservedCall.Failure(
                    code: error.code.name, message: error.message, error.errorClass, error.etcdError,
                    mayBeApplied: error.outcome == .unknown, isOnlyAttempt: attempts == 1)
                observation.ended(.error(failure), requestID: idText)
            }
        }
        deliver(result)
    }
}
