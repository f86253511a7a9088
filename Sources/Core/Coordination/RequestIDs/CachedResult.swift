internal import Bytes
internal import MVCC

/// Encodes the results of clients' commands, so that they can be stored and returned again for retries.
///
///     0 · error of the store      1 put · 2 delete · 3 transaction · 4 compaction · 5 grant · 6 revocation · 7 registry error · 8 registry
enum CachedResult {
    private enum Kind: UInt8 {
        case failure = 0
        case put = 1
        case deleteRange = 2
        case transaction = 3
        case compact = 4
        case grantLease = 5
        case revokeLease = 6
        case rejected = 7
        case registry = 8
        case breakLease = 9
    }

    /// The most frequent result.
    static let plainPut = ClientRequestRecord.CommandResult(whole: encode(.success(.put(PutResult()))))

    /// Encodes the result of a command that may have conditions (``Command/mayHaveConditions``).
    static func encode(_ response: Result<CommandResult, StoreError>) -> [UInt8] {
        var bytes: [UInt8] = []
        encode(response, to: &bytes)
        return bytes
    }

    static func encode(_ response: Result<CommandResult, StoreError>, to bytes: inout [UInt8]) {
        switch response {
        case .failure(let error): bytes += [Kind.failure.rawValue, error.rawValue]
        case .success(.put(let result)):
            bytes.append(Kind.put.rawValue)
            bytes.append(result)
        case .success(.deleteRange(let result)):
            bytes.append(Kind.deleteRange.rawValue)
            bytes.append(result)
        case .success(.transaction(let result)):
            bytes.append(Kind.transaction.rawValue)
            bytes.append(result)
        case .success(.compact): bytes.append(Kind.compact.rawValue)
        case .success(.grantLease(let lease, let timeToLive)):
            bytes.append(Kind.grantLease.rawValue)
            bytes.appendBigEndian(lease.rawValue)
            bytes.appendVarint(timeToLive.milliseconds)
        case .success(.breakLease): bytes.append(Kind.breakLease.rawValue)
        case .success(.revokeLease): bytes.append(Kind.revokeLease.rawValue)
        case .success(.rejected(let rejection)):
            bytes.append(Kind.rejected.rawValue)
            bytes.append(rejection)
        case .success(.registry(let result)):
            bytes += [Kind.registry.rawValue, (result.result == nil ? 0 : 1) | (result.transaction == nil ? 0 : 2)]
            result.result?.encode(to: &bytes)
            if let transaction = result.transaction { bytes.append(transaction) }
        case .success(.publish), .success(.raiseFeatureLevel), .success(.pledgeVote), .success(.renewLeases),
            .success(.expireLeases), .success(.deferLeases), .success(.stamp), .success(.checkpoint),
            .success(.compareStates), .success(.alarm),
            .success(.auth), .success(.operation), .success(.denied), .success(.migration), .success(.policy):
            unreachable("no command with conditions has this result")
        }
    }

    /// Nil for bytes that ``encode(_:)`` did not write.
    static func decode(_ bytes: [UInt8]) -> Result<CommandResult, StoreError>? {
        bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            guard let result = try? read(&reader), reader.cursor.isAtEnd else { return nil }
            return result
        }
    }

    private static func read(
        _ reader: inout CommandReader
    ) throws(CommandReader.Malformed) -> Result<CommandResult, StoreError> {
        switch Kind(rawValue: try reader.byte()) {
        case .failure:
            guard let error = StoreError(rawValue: try reader.byte()) else { throw CommandReader.Malformed() }
            return .failure(error)
        case .put: return .success(.put(try reader.putResult()))
        case .deleteRange: return .success(.deleteRange(try reader.deleteResult()))
        case .transaction: return .success(.transaction(try reader.transactionResult(depth: 0)))
        case .compact: return .success(.compact)
        case .grantLease: return .success(.grantLease(try reader.lease(), try reader.timeToLive()))
        case .breakLease: return .success(.breakLease)
        case .revokeLease: return .success(.revokeLease)
        case .rejected: return .success(.rejected(try reader.rejection()))
        case .registry:
            let flags = try reader.flags(3)
            let result = flags & 1 == 0 ? nil : try RegistryOutput(&reader)
            let transaction = flags & 2 == 0 ? nil : try reader.transactionResult(depth: 0)
            return .success(.registry(RegistryResult(result, transaction: transaction)))
        case nil: throw CommandReader.Malformed()
        }
    }
}

extension ClientRequestRecord {
    init(_ outcome: Outcome, digest: UInt64) {
        var encoded: [UInt8] = []
        self.init(outcome, digest: digest, keyBytesKept: FoundKeys.keyBytesKept, reusing: &encoded)
    }

    /// Creates the record of an outcome. If the result is too long, it omits the keys and values that were read.
    ///
    /// - Parameters:
    ///   - keyBytesKept: a result with deferred keys has more bytes of keys than this.
    ///   - encoded: empty before and after.
    init(_ outcome: Outcome, digest: UInt64, keyBytesKept: Int, reusing encoded: inout [UInt8]) {
        var read = ReadSize()
        if case .success(let result) = outcome.result { read = result.readSize }
        if max(read.bytes, read.hasDeferred ? keyBytesKept + 1 : 0) <= ClientRequestLimits.responseBytesMax {
            CachedResult.encode(outcome.result, to: &encoded)
            defer { encoded.removeAll(keepingCapacity: encoded.count <= InlineBytes.countMax) }
            if encoded.count <= ClientRequestLimits.responseBytesMax {
                self.init(digest: digest, revision: outcome.revision, result: CommandResult(whole: encoded))
                return
            }
        }
        let shortened = CachedResult.encode(outcome.result.map(\.withoutKeyValues))
        self.init(digest: digest, revision: outcome.revision, result: .shortened(shortened))
    }

    /// The record of a put without a previous version in its result.
    init(digest: UInt64, ofPlainPutAt revision: Revision) {
        self.init(digest: digest, revision: revision, result: CachedResult.plainPut)
    }

    /// The stored outcome, without changes.
    var outcome: Outcome {
        switch result {
        case .whole(let bytes): outcome(bytes, .whole)
        case .inline(let bytes): outcome(bytes.array, .whole)
        case .shortened(let bytes): outcome(bytes, .shortened)
        case .abandoned: unreachable("what was given up has no outcome")
        }
    }

    private func outcome(_ bytes: [UInt8], _ replay: Outcome.Replay) -> Outcome {
        guard let result = CachedResult.decode(bytes) else { unreachable("a cached result can be read") }
        var outcome = Outcome(result: result, revision: revision)
        outcome.replay = replay
        return outcome
    }
}
