internal import Determinism
internal import Reactor

/// Copies bytes from one connection to another, with the delay and bandwidth of the link.
final class DelayedStream {
    /// Above this limit it stops reading from the sender, like a full TCP window.
    private static let waitingBytesMax = 4 << 20

    private struct Load {
        var due: Instant
        var bytes: [UInt8]
    }

    let way: NetworkLink
    var source: Connection?
    var sink: Connection?
    var state = LinkCondition() { didSet { if state != oldValue { move() } } }

    private let loop: EventLoop
    private var loads: ArraySlice<Load> = []
    private var waitingBytes = 0
    private var hasFinished = false
    /// When the last bytes have been sent at the link's bandwidth.
    private var freeAt = Instant(nanoseconds: 0)
    private var timer: TimerID?

    init(_ way: NetworkLink, on loop: EventLoop) {
        self.way = way
        self.loop = loop
    }

    func take(_ bytes: [UInt8]) {
        loads.append(Load(due: loop.now + state.delay, bytes: bytes))
        waitingBytes += bytes.count
        if waitingBytes > Self.waitingBytesMax { source?.pauseReading() }
        move()
    }

    /// The source has closed its output.
    func finish() {
        hasFinished = true
        move()
    }

    /// The sink has closed. Further input is discarded.
    func lose() {
        sink = nil
        loads = []
        waitingBytes = 0
        source?.resumeReading()
    }

    /// Forwards the bytes that are due.
    func move() {
        if let timer = timer.take() { loop.cancel(timer) }
        guard !state.isCut, let sink else { return }
        let now = loop.readClock()
        while let load = loads.first, !sink.isCongested {
            let start = max(load.due, freeAt)
            guard start <= now else {
                timer = loop.schedule(at: start) { [weak self] in self?.move() }
                return
            }
            loads.removeFirst()
            waitingBytes -= load.bytes.count
            sink.write(load.bytes)
            if let rate = state.bytesPerSecond {
                freeAt = now + .nanoseconds(1_000_000_000 * Int64(load.bytes.count) / Int64(max(1, rate)))
            }
        }
        if waitingBytes <= Self.waitingBytesMax / 2 { source?.resumeReading() }
        if loads.isEmpty, hasFinished { sink.closeAfterFlush() }
    }
}
