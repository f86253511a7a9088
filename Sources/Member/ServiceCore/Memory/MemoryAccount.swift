/// The purposes for which clients take memory. Each has a share of the room, so that none can starve the others.
public enum MemoryUse: String, CaseIterable, Sendable {
    /// What stays until a client ends it: open calls, watchers and web pages.
    case calls
    /// Requests that are arriving, or that wait for their result.
    case requests
    /// Responses and events that are being produced, or that clients have not read.
    case responses
    /// Reported loads of partitions.
    case loads
    /// Entries that wait for the backup directory.
    case backups
}

/// Bytes for each ``MemoryUse``.
public struct MemoryAmounts: Equatable, Sendable {
    private var (calls, requests, responses, loads, backups) = (0, 0, 0, 0, 0)
    public private(set) var total = 0

    public subscript(use: MemoryUse) -> Int {
        switch use {
        case .calls: calls
        case .requests: requests
        case .responses: responses
        case .loads: loads
        case .backups: backups
        }
    }

    @inline(__always)
    mutating func add(_ bytes: Int, for use: MemoryUse) {
        total &+= bytes
        switch use {
        case .calls: calls &+= bytes
        case .requests: requests &+= bytes
        case .responses: responses &+= bytes
        case .loads: loads &+= bytes
        case .backups: backups &+= bytes
        }
    }
}

/// The memory of one connection in the ``MemoryLedger``. It exists as long as one of its reservations does.
public final class MemoryAccount {
    /// An account can take this much for each use even if there is no room, so that small calls still work.
    public static let bytesAlways = 64 << 10

    public let ledger: MemoryLedger
    public fileprivate(set) var taken = MemoryAmounts()
    /// Describes the owner for the log: the client's address, or the part of the member that has the account.
    public let owner: () -> String
    /// Makes the owner release all its reservations; nil if it cannot.
    public var close: (() -> Void)?
    /// Whether the account was closed. Its reservations are about to be released, so it is not closed again.
    public var isClosed = false
    /// The memory that closing frees in addition to the reservations.
    let deposit: Int
    let number: UInt64

    public init(in ledger: MemoryLedger, of owner: @escaping @autoclosure () -> String, isConnection: Bool = true) {
        (self.ledger, self.owner, deposit) = (ledger, owner, isConnection ? MemoryLedger.connectionBytes : 0)
        number = ledger.newAccountNumber()
        ledger.open(self)
    }

    deinit { ledger.remove(accountWith: number) }

    /// How many more bytes it may take in small pieces.
    public func growth(of use: MemoryUse) -> Int { max(ledger.growth(of: use), Self.bytesAlways &- taken[use]) }
}

/// The memory of one buffer. It returns to the ledger when this object is freed.
public final class Reservation {
    public let account: MemoryAccount
    private let use: MemoryUse

    /// Setting this never fails. Use it for memory that is already allocated.
    public var bytes = 0 {
        didSet { if bytes != oldValue { count(bytes &- oldValue) } }
    }

    public init(_ bytes: Int = 0, for use: MemoryUse, in account: MemoryAccount) {
        (self.account, self.use, self.bytes) = (account, use, bytes)
        count(bytes)
    }

    deinit {
        count(-bytes)
    }

    @inline(__always)
    private func count(_ change: Int) {
        account.taken.add(change, for: use)
        account.ledger.count(change, for: use)
    }

    /// Returns false, and changes nothing, if there is no room.
    public func raise(to wanted: Int) -> Bool {
        guard wanted > bytes else { return true }
        guard
            account.taken[use] + wanted - bytes <= MemoryAccount.bytesAlways
                || wanted <= account.ledger.room(for: use, without: bytes)
        else { return false }
        bytes = wanted
        return true
    }
}
