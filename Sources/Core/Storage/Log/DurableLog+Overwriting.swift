#if Mutations
    internal import Bytes
    internal import Raft
    internal import Mutations

    // A mutation: a hard state without entries overwrites the previous one, as if it had its own file.
    extension DurableLog {
        /// The position of the last hard state, and the state of the chain of records before it.
        struct HardStatePlace: Sendable {
            var offset: Int
            var sequence: UInt64
            var crc: UInt32
        }

        /// Writes the waiting hard state over the last one, if nothing was written since. Returns false if something else is waiting.
        /// The record spans two sectors, so a crash can leave half of either version.
        mutating func overwriteHardState(in segment: Segment, _ effects: inout StorageEffects) -> Bool {
            let last = hardStatePlace
            hardStatePlace = nil
            let place = last ?? HardStatePlace(offset: writeOffset, sequence: head.sequence, crc: head.crc)
            let bytes = Self.sealsBefore * RecordHeader.bytes + RecordHeader.bytes + HardState.storedBytes
            // The first one overwrites nothing, so it does not count as a use of the mutation.
            guard case .persist(_, let persist)? = waiting.front, persist.append.isEmpty, persist.hardState != nil,
                place.offset + bytes <= segment.recordsEnd,
                last == nil ? MutationChoice.mutation == .overwritesHardState : hasMutation(.overwritesHardState)
            else { return false }
            head.sequence = place.sequence
            head.crc = place.crc
            var writer = BatchWriter(
                recordBytes: bytes, records: Self.sealsBefore + 1, seed: seed, synced: place.sequence)
            var flight = InFlightBatch()
            for _ in 0..<Self.sealsBefore { writer.putSeal(head: &head) }
            writeWaiting(1, to: &writer, &flight)
            flight.endOffset = place.offset + writer.bytes.count
            self.flight = flight
            hardStatePlace = place
            submitLog(&effects) { lane in
                [
                    .write(lane.nextID(), file: segment.file, at: place.offset, bytes: writer.bytes),
                    .flush(lane.nextID(), file: segment.file),
                ]
            }
            return true
        }

        private static let sealsBefore = Format.sectorBytes / RecordHeader.bytes - 1
    }
#endif
