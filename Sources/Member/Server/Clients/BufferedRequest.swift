internal import HTTP1
internal import Services

/// The memory of a request that is arriving and is not gRPC.
struct BufferedRequest {
    static let refusal = "holdfast: this member has no memory for the request now"
    static var response: HTTP1Response { .text(503, refusal + "; this attempt was not applied\n") }
    /// The request is copied this often while it is decoded.
    private static let copies = 4

    private let reservation: Reservation

    init(in account: MemoryAccount) { reservation = Reservation(for: .requests, in: account) }

    /// Returns false if the request must be rejected.
    func grow(by count: Int) -> Bool {
        if reservation.raise(to: reservation.bytes + Self.copies * count) { return true }
        end()
        return false
    }

    func shrink(to count: Int) { reservation.bytes = min(Self.copies * count, reservation.bytes) }

    func end() { reservation.bytes = 0 }
}
