internal import Bytes
internal import Raft

// A batch that does not fit starts the next segment. It is written with a header into the spare segment and flushed.
// Only then is the file renamed, so a segment with its final name always has a header.
extension DurableLog {
    mutating func beginSegment(_ effects: inout StorageEffects) {
        let number = (segments.last?.number ?? 0) + 1
        let headerBytes = RecordHeader.bytes + segmentHeader(number, bytes: 0).encoded().count
        let bytesNeeded = segmentBytes(behind: headerBytes)
        switch spare {
        case .ready: break
        case .none: return requestSpare(bytes: bytesNeeded, &effects)
        case .underWay: return
        case .noSpace(let failure): return degrade(failure, &effects)
        }
        guard spareBytes >= bytesNeeded else { return lengthenSpare(to: bytesNeeded, &effects) }
        let header = segmentHeader(number, bytes: spareBytes)
        let encoded = header.encoded()
        let plan = plan(room: spareBytes - Format.sectorBytes, used: headerBytes)
        invariant(plan.records > 0, "a fresh segment has room for any record")
        let segment = Segment(
            number: number, firstSequence: head.sequence + 1, startIndex: head.reach, bytes: spareBytes, isWhole: true)
        var writer = BatchWriter(
            recordBytes: plan.bytes, records: plan.records + 1,
            seed: SegmentSeed(identity: identity, segment: number), synced: synced)
        var flight = InFlightBatch(beginning: segment)
        writer.put(header, encoded: encoded, head: &head)
        writeWaiting(plan.records, to: &writer, &flight)
        flight.endOffset = writer.bytes.count
        self.flight = flight
        submitLog(&effects) { lane in
            [
                .write(lane.nextID(), file: .spare, at: 0, bytes: writer.bytes),
                .flush(lane.nextID(), file: .spare),
            ]
        }
    }

    /// The required length of the next segment. It is longer than usual if the next entry would not fit otherwise.
    private func segmentBytes(behind headerBytes: Int) -> Int {
        guard case .persist(_, let persist)? = waiting.front else { return options.segmentBytes }
        let taken = max(0, waiting.recordsTaken - (persist.hardState == nil ? 0 : 1))
        guard taken < persist.append.count else { return options.segmentBytes }
        // A long entry gets its own batch after the one with the header, and each batch starts with the hard state.
        let hardStateBytes = RecordHeader.bytes + HardState.storedBytes
        let needed =
            Format.sectorEnd(headerBytes + hardStateBytes) + hardStateBytes + RecordHeader.bytes
            + persist.append[taken].payload.count + Format.sectorBytes
        guard needed > options.segmentBytes else { return options.segmentBytes }
        return (needed + Self.longSegmentGrain - 1) / Self.longSegmentGrain * Self.longSegmentGrain
    }

    /// The lengths of long segments are multiples of this, which is a multiple of any disk's sector size.
    private static let longSegmentGrain = 64 << 10

    func segmentHeader(_ number: UInt64, bytes: Int) -> SegmentHeader {
        let configuration = head.configurations.last
        return SegmentHeader(
            number: number, segmentBytes: UInt64(bytes), identity: identity, incarnation: incarnation,
            hardState: head.hardState, configurationIndex: configuration?.index ?? 0,
            configuration: configuration?.payload ?? [])
    }

    /// Continues the batch after a group of the log's operations has completed.
    mutating func advanceFlight(_ effects: inout StorageEffects) {
        guard var flight else { return }
        guard let segment = flight.beginning else { return finishFlight(flight, &effects) }
        switch flight.step {
        case .writing:
            flight.step = .naming
            self.flight = flight
            submitLog(&effects) { lane in
                [.rename(lane.nextID(), from: .spare, to: segment.file), .flushDirectory(lane.nextID())]
            }
        case .naming:
            spare = .none
            let closed = segments.last
            let closedSeed = seed
            segments.append(segment)
            seed = SegmentSeed(identity: identity, segment: segment.number)
            guard let closed else { return finishFlight(flight, &effects) }
            flight.step = .closing
            self.flight = flight
            let sector = BatchWriter.closing(seed: closedSeed, head: head)
            submitLog(&effects) { lane in
                [
                    .write(lane.nextID(), file: closed.file, at: closed.recordsEnd, bytes: sector),
                    .flush(lane.nextID(), file: closed.file),
                ]
            }
        case .closing:
            finishFlight(flight, &effects)
        }
    }

    /// Preallocates the next segment once the current one is half full. Until then a snapshot may free a segment that can be reused.
    mutating func prepareSpare(_ effects: inout StorageEffects) {
        guard let segment = segments.last, writeOffset > segment.bytes / 2 else { return }
        requestSpare(&effects)
    }

    mutating func requestSpare(_ effects: inout StorageEffects) {
        requestSpare(bytes: options.segmentBytes, &effects)
    }

    private mutating func requestSpare(bytes: Int, _ effects: inout StorageEffects) {
        guard spare == .none else { return }
        spare = .underWay
        spareBytes = bytes
        enqueueFirst(.spare(filled: 0), &effects) { lane in [.create(lane.nextID(), file: .spare)] }
    }

    mutating func retrySpare(_ effects: inout StorageEffects) {
        guard case .noSpace = spare else { return }
        spare = .none
        requestSpare(bytes: max(spareBytes, options.segmentBytes), &effects)
    }

    /// Extends the spare segment, which was created before the length of the next entry was known.
    private mutating func lengthenSpare(to bytes: Int, _ effects: inout StorageEffects) {
        let filled = spareBytes
        spare = .underWay
        spareBytes = bytes
        continueSpare(filled: filled, &effects)
    }

    /// Continues after a part of the spare segment was filled and flushed.
    mutating func continueSpare(filled: Int, _ effects: inout StorageEffects) {
        guard filled < spareBytes else { return spareIsReady(&effects) }
        let count = min(options.fillBytes, spareBytes - filled)
        enqueueFirst(.spare(filled: filled + count), &effects) { lane in
            [.zeroFill(lane.nextID(), file: .spare, at: filled, count: count), .flush(lane.nextID(), file: .spare)]
        }
    }

    mutating func spareIsReady(_ effects: inout StorageEffects) {
        spare = .ready
        if logLane.isIdle { restore(&effects) }
        repairFiles(&effects)
        pump(&effects)
    }
}
