internal import Determinism
internal import Reactor

/// A fault that a local cluster injects into the links between this member and a peer.
package enum LinkFault: Hashable, Sendable {
    /// All frames to and from the peer are lost.
    case cut
    /// Frames from the peer arrive later by this time.
    case delay(Duration)
}

/// Frames of one peer that wait until they are due. They stay in order, also when the delay changes.
final class DelayedFrames {
    /// Further frames are lost, as in the full queue of a router.
    static let bytesMax = 128 << 20

    private let loop: EventLoop
    private var frames: ArraySlice<(due: Instant, bytes: Int, deliver: () -> Void)> = []
    private var bytes = 0
    private var timer: TimerID?

    init(on loop: EventLoop) { self.loop = loop }

    func add(bytes count: Int, after delay: Duration, _ deliver: @escaping () -> Void) {
        guard bytes + count <= Self.bytesMax else { return }
        frames.append((loop.now + delay, count, deliver))
        bytes += count
        schedule()
    }

    /// Delivers the frames that are due, or all.
    func deliver(all: Bool) {
        if let timer = timer.take() { loop.cancel(timer) }
        while let frame = frames.first, all || frame.due <= loop.now {
            frames.removeFirst()
            bytes -= frame.bytes
            frame.deliver()
        }
        schedule()
    }

    private func schedule() {
        guard timer == nil, let due = frames.first?.due else { return }
        timer = loop.schedule(at: due) { [weak self] in
            self?.timer = nil
            self?.deliver(all: false)
        }
    }
}
