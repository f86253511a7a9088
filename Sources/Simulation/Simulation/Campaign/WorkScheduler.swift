/// Gives orders to workers and receives their reports.
public protocol WorkScheduler {
    /// The next order for a free worker; nil if there is none at the moment.
    mutating func nextOrder() -> WorkerOrder?
    /// A worker reported a run of its order. False stops this worker.
    mutating func reported(_ report: WorkerReport, of order: WorkerOrder) -> Bool
    /// A worker that records its runs reported an event.
    mutating func happened(_ event: TraceEvent)
    /// A worker has ended. `lost` is the run that ended with it, and `rest` the order for the seeds that it had not started.
    mutating func ended(_ order: WorkerOrder, lost: RunReport?, rest: WorkerOrder?)
    /// The progress, in one line.
    var progress: String { get }
}

extension WorkScheduler {
    public mutating func happened(_ event: TraceEvent) {}
}
