internal import Bytes
internal import MVCC
package import Registries
internal import TopicRules

/// The format: one byte for the command, and its parameters.
///
///     1 · steps              2 · definition of a namespace           3 · name of a namespace · version
///     4 · steps · topic      5 · name of a sequence · count          6 · name of a namespace · revision · forms
///     7 · count · definition 8 · name of a namespace · count         9 · name of a namespace · whether it is forced
///     10 · name of a namespace · version                             11 · update of a namespace
extension UniqueCommand {
    private enum Kind: UInt8 {
        case change = 1
        case define = 2
        case standStill = 3
        case submit = 4
        case allocate = 5
        case index = 6
        case redefine = 7
        case convert = 8
        case remove = 9
        case resume = 10
        case update = 11
    }

    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .change(let steps):
            bytes.append(Kind.change.rawValue)
            Self.encode(steps, to: &bytes)
        case .submit(let steps, let topic):
            bytes.append(Kind.submit.rawValue)
            Self.encode(steps, to: &bytes)
            bytes.appendLengthPrefixed(topic.name)
        case .allocate(let sequence, let count):
            bytes.append(Kind.allocate.rawValue)
            bytes.appendLengthPrefixed(sequence)
            bytes.appendVarint(count)
        case .define(let definition):
            bytes.append(Kind.define.rawValue)
            Self.encode(definition, to: &bytes)
        case .update(let update):
            bytes.append(Kind.update.rawValue)
            update.encode(to: &bytes)
        case .redefine(let definition, let count):
            bytes.append(Kind.redefine.rawValue)
            bytes.appendVarint(UInt64(count))
            Self.encode(definition, to: &bytes)
        case .resume(let namespace, let version):
            bytes.append(Kind.resume.rawValue)
            bytes.appendLengthPrefixed(namespace)
            bytes.appendVarint(version)
        case .convert(let namespace, let count):
            bytes.append(Kind.convert.rawValue)
            bytes.appendLengthPrefixed(namespace)
            bytes.appendVarint(UInt64(count))
        case .remove(let namespace, let isForced):
            bytes.append(Kind.remove.rawValue)
            bytes.appendLengthPrefixed(namespace)
            bytes.append(isForced ? 1 : 0)
        case .standStill(let namespace, let version):
            bytes.append(Kind.standStill.rawValue)
            bytes.appendLengthPrefixed(namespace)
            bytes.appendVarint(version)
        case .index(let namespace, let standstill, let names):
            bytes.append(Kind.index.rawValue)
            bytes.appendLengthPrefixed(namespace)
            bytes.append(signed: standstill.number)
            bytes.appendVarint(UInt64(names.count))
            for name in names {
                bytes.appendLengthPrefixed(name.value)
                bytes.append(lookalikes: name.lookalikes)
            }
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch Kind(rawValue: try reader.byte()) {
        case .change: self = .change(try Self.steps(&reader))
        case .submit:
            let steps = try Self.steps(&reader)
            guard let topic = Topic(try reader.bytes()) else { throw CommandReader.Malformed() }
            self = .submit(steps, outcome: topic)
        case .allocate: self = .allocate(sequence: try reader.bytes(), count: try reader.varint())
        case .define: self = .define(try Self.definition(&reader))
        case .update: self = .update(try NamespaceUpdate(&reader))
        case .redefine:
            let count = Int(try reader.uint32())
            self = .redefine(try Self.definition(&reader), count: count)
        case .resume: self = .resume(namespace: try reader.bytes(), version: try reader.varint())
        case .convert: self = .convert(namespace: try reader.bytes(), count: Int(try reader.uint32()))
        case .remove: self = .remove(namespace: try reader.bytes(), isForced: try reader.flags(1) == 1)
        case .standStill: self = .standStill(namespace: try reader.bytes(), version: try reader.varint())
        case .index:
            let (namespace, standstill) = (try reader.bytes(), Revision(try reader.signed()))
            var names: [NameForms] = []
            for _ in 0..<(try reader.varint()) {
                names.append(NameForms(value: try reader.bytes(), lookalikes: try reader.lookalikes()))
            }
            self = .index(namespace: namespace, standstill: standstill, names)
        case nil: throw CommandReader.Malformed()
        }
    }

    private static func encode(_ definition: UniqueDefinition, to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(definition.name)
        definition.namespace.encode(to: &bytes)
        bytes.append(signed: definition.standstill.number)
        for moves in [definition.claims, definition.blocks] {
            bytes.appendVarint(UInt64(moves.count))
            for move in moves {
                bytes.appendLengthPrefixed(move.from)
                bytes.appendLengthPrefixed(move.to)
            }
        }
    }

    private static func definition(_ reader: inout CommandReader) throws(CommandReader.Malformed) -> UniqueDefinition {
        UniqueDefinition(
            try reader.bytes(), try UniqueNamespace(&reader), standstill: Revision(try reader.signed()),
            claims: try moves(&reader), blocks: try moves(&reader))
    }

    private static func encode(_ steps: [ClaimStep], to bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(steps.count))
        for step in steps { step.encode(to: &bytes) }
    }

    private static func steps(_ reader: inout CommandReader) throws(CommandReader.Malformed) -> [ClaimStep] {
        var steps: [ClaimStep] = []
        // The count is not trusted: each step takes some bytes, so a missing one ends the loop.
        for _ in 0..<(try reader.varint()) { steps.append(try ClaimStep(&reader)) }
        return steps
    }

    private static func moves(
        _ reader: inout CommandReader
    ) throws(CommandReader.Malformed) -> [UniqueDefinition.Move] {
        var moves: [UniqueDefinition.Move] = []
        for _ in 0..<(try reader.varint()) {
            moves.append(UniqueDefinition.Move(from: try reader.bytes(), to: try reader.bytes()))
        }
        return moves
    }
}

/// Encodes results, which are stored for retries.
extension UniqueResult {
    package func encode(to bytes: inout [UInt8]) {
        switch self {
        case .claims(let claims):
            bytes.append(1)
            bytes.appendVarint(UInt64(claims.count))
            for claim in claims {
                bytes.appendLengthPrefixed(claim.name.namespace)
                bytes.appendLengthPrefixed(claim.name.value)
                bytes.append(signed: claim.record.lease.rawValue)
                bytes.appendLengthPrefixed(claim.record.encoded(under: claim.name.value))
            }
        case .namespace(let version):
            bytes.append(2)
            bytes.appendVarint(version)
        case .submitted(let offset):
            bytes.append(3)
            bytes.append(signed: offset)
        case .allocated(let first):
            bytes.append(4)
            bytes.appendVarint(first)
        }
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 1:
            var claims: [Claim] = []
            for _ in 0..<(try reader.varint()) {
                let name = ClaimName(try reader.bytes(), try reader.bytes())
                let lease = LeaseID(try reader.signed())
                claims.append(Claim(name, ClaimRecord(try reader.bytes(), under: name.value, lease: lease)))
            }
            self = .claims(claims)
        case 2: self = .namespace(version: try reader.varint())
        case 3: self = .submitted(try reader.signed())
        case 4: self = .allocated(try reader.varint())
        default: throw CommandReader.Malformed()
        }
    }
}
