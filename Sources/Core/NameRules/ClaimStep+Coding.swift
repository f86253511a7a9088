internal import Bytes
internal import MVCC
internal import Registries

/// The format: name · version of the policy · owner · token · look-alike forms and options, if any · kind of action (1 byte) · parameters of the action.
extension ClaimStep {
    private enum Kind: UInt8 {
        case claim = 1
        case confirm = 2
        case release = 3
        case transfer = 4
        case block = 5
        case unblock = 6
        case rename = 7
        case claimFree = 8
        case blockAsWritten = 9
    }

    /// Precedes the look-alike forms. It is no kind of action.
    private static let lookalikesMark: UInt8 = 128
    private static let optionsMark: UInt8 = 129

    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(name.namespace)
        bytes.appendLengthPrefixed(name.value)
        bytes.appendVarint(policy)
        bytes.appendLengthPrefixed(owner)
        bytes.append(signed: token)
        if !lookalikes.isEmpty {
            bytes.append(Self.lookalikesMark)
            bytes.append(lookalikes: lookalikes)
        }
        if !options.isEmpty { bytes += [Self.optionsMark, options.rawValue] }
        switch action {
        case .claim(let original, let terms, let metadata):
            bytes.append(Kind.claim.rawValue)
            // Most values are already written in their normalised form.
            bytes.appendLengthPrefixed(original == name.value ? [] : original)
            terms.encode(to: &bytes)
            bytes.appendLengthPrefixed(metadata)
        case .claimFree(let others, let terms, let metadata):
            bytes.append(Kind.claimFree.rawValue)
            bytes.appendVarint(UInt64(others.count))
            for value in others { bytes.appendLengthPrefixed(value) }
            terms.encode(to: &bytes)
            bytes.appendLengthPrefixed(metadata)
        case .confirm(let terms):
            bytes.append(Kind.confirm.rawValue)
            terms.encode(to: &bytes)
        case .release: bytes.append(Kind.release.rawValue)
        case .transfer(let receiver):
            bytes.append(Kind.transfer.rawValue)
            bytes.appendLengthPrefixed(receiver)
        case .rename(let value, let original, let terms, let metadata):
            bytes.append(Kind.rename.rawValue)
            bytes.appendLengthPrefixed(value)
            bytes.appendLengthPrefixed(original)
            terms.encode(to: &bytes)
            bytes.appendLengthPrefixed(metadata)
        case .block(let milliseconds):
            bytes.append(Kind.block.rawValue)
            bytes.appendVarint(milliseconds)
        case .blockAsWritten(let original, let milliseconds):
            bytes.append(Kind.blockAsWritten.rawValue)
            bytes.appendLengthPrefixed(original)
            bytes.appendVarint(milliseconds)
        case .unblock: bytes.append(Kind.unblock.rawValue)
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        name = ClaimName(try reader.bytes(), try reader.bytes())
        policy = try reader.varint()
        owner = try reader.bytes()
        token = try reader.signed()
        var kind = try reader.byte()
        if kind == Self.lookalikesMark { (lookalikes, kind) = (try reader.lookalikes(), try reader.byte()) }
        if kind == Self.optionsMark {
            (options, kind) = (Options(rawValue: try reader.flags(Options.all)), try reader.byte())
        }
        switch Kind(rawValue: kind) {
        case .claim:
            let original = try reader.bytes()
            action = .claim(
                original: original.isEmpty ? name.value : original, try Terms(&reader), metadata: try reader.bytes())
        case .claimFree:
            var others: [[UInt8]] = []
            for _ in 0..<(try reader.varint()) { others.append(try reader.bytes()) }
            action = .claimFree(others: others, try Terms(&reader), metadata: try reader.bytes())
        case .confirm: action = .confirm(try Terms(&reader))
        case .release: action = .release
        case .transfer: action = .transfer(to: try reader.bytes())
        case .rename:
            action = .rename(
                to: try reader.bytes(), original: try reader.bytes(), try Terms(&reader), metadata: try reader.bytes())
        case .block: action = .block(milliseconds: try reader.varint())
        case .blockAsWritten: action = .blockAsWritten(original: try reader.bytes(), milliseconds: try reader.varint())
        case .unblock: action = .unblock
        case nil: throw CommandReader.Malformed()
        }
    }
}

extension ClaimStep.Terms {
    fileprivate func encode(to bytes: inout [UInt8]) {
        bytes.append(signed: lease.rawValue)
        bytes.appendVarint(milliseconds)
    }

    fileprivate init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(lease: LeaseID(try reader.signed()), milliseconds: try reader.varint())
    }
}

extension [UInt8] {
    mutating func append(lookalikes: [[UInt8]]) {
        appendVarint(UInt64(lookalikes.count))
        for form in lookalikes { appendLengthPrefixed(form) }
    }
}

extension CommandReader {
    mutating func lookalikes() throws(Malformed) -> [[UInt8]] {
        let count = try varint()
        guard count <= UniqueLimits.lookalikesMax else { throw Malformed() }
        var forms: [[UInt8]] = []
        for _ in 0..<count { forms.append(try bytes()) }
        return forms
    }
}
