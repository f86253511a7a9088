internal import Reactor
internal import Services

/// Memory that the calls of a connection hold or may hold, in bytes.
struct CallMemory: Equatable {
    var calls = 0
    /// Requests that are arriving.
    var arriving = 0
}

extension CallMemory {
    /// What a connection may hold before it has an account.
    init(ofNewConnectionIn ledger: MemoryLedger) {
        calls = max(ledger.growth(of: .calls), MemoryAccount.bytesAlways)
        arriving = ledger.growth(of: .requests)
    }
}

extension Connection {
    /// Reserves the output that the kernel has not accepted.
    func countOutput(in account: MemoryAccount) {
        let reservation = Reservation(for: .responses, in: account)
        observeOutput = { reservation.bytes = $0 }
    }
}
