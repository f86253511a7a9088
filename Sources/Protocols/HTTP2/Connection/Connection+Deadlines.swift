internal import Bytes

extension Connection {
    func deadline(_ nanoseconds: UInt64) -> UInt64 {
        nanoseconds == 0 ? 0 : now.addingReportingOverflow(nanoseconds).partialValue
    }

    /// The latest time for the next call of ``checkDeadlines(now:)``; nil if there is no deadline. May be earlier than necessary.
    public var nextDeadline: UInt64? {
        guard !isOver else { return nil }
        var earliest = UInt64.max
        func consider(_ start: UInt64, _ nanoseconds: UInt64) {
            if nanoseconds != 0 { earliest = min(earliest, start &+ nanoseconds) }
        }
        if !hasPeerSettings { consider(startedAt, limits.handshakeNanoseconds) }
        if settingsSentAt != 0 { consider(settingsSentAt, limits.handshakeNanoseconds) }
        if frameDeadline != 0 { earliest = min(earliest, frameDeadline) }
        if let block, block.deadline != 0 { earliest = min(earliest, block.deadline) }
        if pendingOutputBytes > 0 {
            consider(outputWaitsSince == 0 ? now : outputWaitsSince, limits.writeStallNanoseconds)
        }
        if !queues.isEmpty || resets.isOverdrawn(now: now) { consider(now, 1_000_000_000) }
        if table.count == 0 { consider(idleSince == 0 ? now : idleSince, limits.idleNanoseconds) }
        if case .open = closing { consider(startedAt, limits.ageNanosecondsMax) }
        if case .announced(let at) = closing { consider(at, limits.drainNanoseconds) }
        if pingSentAt != 0 {
            consider(pingSentAt, limits.keepAliveTimeoutNanoseconds)
        } else {
            consider(lastContactAt, limits.keepAliveNanoseconds)
        }
        return earliest == .max ? nil : earliest
    }

    /// Handles expired deadlines. Can cause events: poll afterwards, without input.
    public mutating func checkDeadlines(now: UInt64) {
        self.now = now
        guard !isOver else { return }
        startWaiting()
        if lastContactAt >= pingSentAt { pingSentAt = 0 }
        if let failure = dueFailure() { return fail(failure.0, failure.1) }
        if !queues.isEmpty { checkStalledStreams() }
        if table.count == 0, isDue(idleSince, limits.idleNanoseconds) { shutDown() }
        if case .open = closing, isDue(startedAt, limits.ageNanosecondsMax) { shutDown() }
        if case .announced(let at) = closing, isDue(at, limits.drainNanoseconds) { announceLastStream() }
        if pingSentAt == 0, isDue(lastContactAt, limits.keepAliveNanoseconds), !isOver { sendKeepAlive() }
    }

    /// Methods that send do not take the time, so a wait starts when this method first sees it.
    private mutating func startWaiting() {
        if pendingOutputBytes > 0, outputWaitsSince == 0 { outputWaitsSince = now }
        if table.count == 0, idleSince == 0 { idleSince = now }
    }

    private func isDue(_ start: UInt64, _ nanoseconds: UInt64) -> Bool {
        nanoseconds != 0 && now >= start && now - start >= nanoseconds
    }

    private func dueFailure() -> (ErrorCode, String)? {
        if !hasPeerSettings, isDue(startedAt, limits.handshakeNanoseconds) {
            return (.protocolError, "no preface and SETTINGS in time")
        }
        if settingsSentAt != 0, isDue(settingsSentAt, limits.handshakeNanoseconds) {
            return (.settingsTimeout, "SETTINGS were not acknowledged in time")
        }
        if frameDeadline != 0, now >= frameDeadline { return (.enhanceYourCalm, "a frame did not end in time") }
        if let block, block.deadline != 0, now >= block.deadline {
            return (.enhanceYourCalm, "a header block did not end in time")
        }
        if pendingOutputBytes > 0, isDue(outputWaitsSince, limits.writeStallNanoseconds) {
            return (.cancel, "nothing could be written for too long")
        }
        if pingSentAt != 0, isDue(pingSentAt, limits.keepAliveTimeoutNanoseconds) {
            return (.noError, "no response to a keepalive ping")
        }
        return nil
    }

    private mutating func sendKeepAlive() {
        pingSentAt = max(now, 1)
        output.appendFrameHeader(length: 8, type: .ping, flags: 0, stream: 0)
        output.appendBigEndian(Self.keepAlivePing)
    }
}
