internal import Bytes

/// Creates a backup of a state in pieces. The state can change in the meantime.
///
///     counting ── the length of the state is known ──► writing ──► hash ──► ended
///
/// Each piece states how many bytes remain, but the length of the state is known only at its end. So the state is encoded twice.
public struct BackupWriter: Sendable {
    public enum Step: Equatable, Sendable {
        /// There are no bytes yet: call ``BackupWriter/next(bytesMax:)`` again.
        case counting
        /// The next bytes, and how many remain before the hash. The hash is the piece after the one with 0.
        case piece([UInt8], remaining: Int)
        case ended
    }

    private enum Phase: Sendable { case counting, writing, hash, ended }

    @Indirect private var state: CoordinationState
    private let clusterID: UInt64
    private var phase = Phase.counting
    @Indirect private var encoder: StateSnapshotEncoder
    private var stateBytes = 0
    /// Bytes that were encoded but not returned yet.
    private var pending: [UInt8] = []
    private var remaining = 0
    private var hash = SHA256()

    /// How many bytes of the state one step counts.
    private static let countedBytesPerStep = 1 << 20

    public init(_ state: CoordinationState, clusterID: UInt64) {
        self.state = state
        self.clusterID = clusterID
        encoder = StateSnapshotEncoder(state)
    }

    /// Continues counting, or returns the next piece of `bytesMax` bytes. Only the last piece before the hash can be shorter.
    public mutating func next(bytesMax: Int) -> Step {
        switch phase {
        case .counting:
            count()
            return .counting
        case .writing:
            let piece = makePiece(bytesMax)
            remaining -= piece.count
            hash.add(piece)
            if remaining == 0 { phase = .hash }
            return .piece(piece, remaining: remaining)
        case .hash:
            phase = .ended
            return .piece(hash.digest.bytes, remaining: 0)
        case .ended: return .ended
        }
    }

    private mutating func count() {
        var counted = 0
        while counted < Self.countedBytesPerStep {
            guard let bytes = encoder.next(bytesMax: Self.countedBytesPerStep - counted) else {
                stateBytes += counted
                return begin()
            }
            counted += bytes.count
        }
        stateBytes += counted
    }

    private mutating func begin() {
        encoder = StateSnapshotEncoder(state)
        pending = BackupHeader(state, clusterID: clusterID, stateBytes: stateBytes).encoded()
        remaining = BackupFormat.bodyBytes(stateBytes: stateBytes)
        phase = .writing
    }

    private mutating func makePiece(_ bytesMax: Int) -> [UInt8] {
        let wanted = min(max(bytesMax, 1), remaining)
        var piece = pending
        pending = []
        while piece.count < wanted {
            guard let bytes = encoder.next(bytesMax: wanted - piece.count) else { break }
            piece += bytes
        }
        if piece.count > wanted {
            pending = Array(piece[wanted...])
            piece.removeLast(piece.count - wanted)
        }
        // Padding follows only after the whole state, whose length was counted.
        if piece.count < wanted {
            invariant(remaining - piece.count < BackupFormat.grain, "a state has the same length twice")
            piece += repeatElement(0, count: wanted - piece.count)
        }
        return piece
    }
}
