#if Mutations
    internal import Bytes
    internal import Coordination
    internal import MVCC

    /// Simulates memory corruption, for the system test `corrupt`.
    extension ReplicaNode {
        /// Flips one bit in the value of a key in memory, without any notification. Returns false if that is currently not possible.
        ///
        /// The state is encoded and decoded like a snapshot, with valid checksums.
        public mutating func changeByte(ofValueAt key: [UInt8]) -> Bool {
            guard !isApplyUnfinished, !snapshots.isRestoring, let value = state.view.get(key)?.value, !value.isEmpty
            else { return false }
            var bytes: [UInt8] = []
            var encoder = StateSnapshotEncoder(state)
            while let piece = encoder.next(bytesMax: 1 << 16) { bytes += piece }
            var store = SnapshotEncoder(state.view)
            var storeBytes = 0
            while let piece = store.next(bytesMax: 1 << 16) { storeBytes += piece.count }
            let start = bytes.count - storeBytes
            let wanted = Array(value)
            guard
                let place = (start..<bytes.count - wanted.count).first(where: {
                    bytes[$0..<$0 + wanted.count].elementsEqual(wanted)
                })
            else { return false }
            bytes[place] ^= 1
            let checksum = CRC32C.of(Array(bytes[start..<bytes.count - 4]))
            bytes.removeLast(4)
            bytes.appendBigEndian(checksum)
            var decoder = StateSnapshotDecoder()
            _ = decoder.add(bytes)
            guard let changed = decoder.state else { return false }
            state = changed
            return true
        }
    }
#endif
