internal import CSimulation

/// A way in which code leaves the simulation, after which the seed no longer decides what happens.
enum Escape {
    case unstructuredTask, realTimer, mainActor, otherThread, blockedTask, busyLoop, endlessWait, ignoredCancellation

    /// Nil for `CSIMULATION_STAYED`.
    init?(_ way: Int32) {
        switch Int(way) {
        case CSIMULATION_GLOBAL_EXECUTOR: self = .unstructuredTask
        case CSIMULATION_REAL_TIMER: self = .realTimer
        case CSIMULATION_MAIN_ACTOR: self = .mainActor
        default: return nil
        }
    }

    static func observeExecutors() { csimulation_observe_executors() }

    var advice: String {
        switch self {
        case .unstructuredTask:
            "Task { }, Task.detached and the main actor run outside the simulation; use async let or a task group, and actors of your own"
        case .realTimer: "Task.sleep and ContinuousClock wait in real time; use client.clock.sleep(for:)"
        case .mainActor: "the main actor runs outside the simulation; use an actor of your own"
        case .otherThread: "another thread has resumed a task or used a client. \(Self.usualCauses)"
        case .blockedTask: "a task blocks its thread; use client.clock.sleep(for:)"
        case .busyLoop: "a task loops while no time passes; wait with client.clock.sleep(for:)"
        case .ignoredCancellation:
            "a loop goes on after its task was cancelled; let the error of client.clock.sleep(for:) end it, or check Task.isCancelled"
        case .endlessWait: "a task waits for something that never happens in the simulation. \(Self.usualCauses)"
        }
    }

    private static let usualCauses =
        "Use client.clock.sleep(for:) instead of Task.sleep, async let or a task group instead of Task { }, and no main actor, threads, dispatch queues, real sockets, or actors that other tests use"
}
