internal import Bytes

/// A command with what precedes it in the log, in this order: its origin, its principal and its conditions.
///
/// ``Command`` has the same as nested cases, each of which is an allocation. Writes take this form from the call to the store.
public struct CommandEnvelope: Sendable {
    public var origin: WriteOrigin?
    public var principal: Principal?
    /// Empty if there are none.
    public var conditions = Conditions()
    public var command: Command

    public init(_ command: Command) { self.command = command }

    /// Empty without a principal.
    var user: UserName { principal?.user ?? UserName(utf8: []) }

    public var nested: Command {
        var whole = command
        if !conditions.isEmpty { whole = .conditional(conditions, whole) }
        if let principal { whole = .authorised(principal, whole) }
        if let origin { whole = .attributed(origin, whole) }
        return whole
    }

    /// Appends what precedes the encoding of ``command``.
    public func encodeHead(to bytes: inout [UInt8]) {
        if let origin {
            bytes.begin(.attributed)
            origin.encode(to: &bytes)
        }
        if let principal { bytes.append(authorising: principal) }
        if !conditions.isEmpty { conditions.encode(to: &bytes, after: .conditional) }
    }

    init(decoding bytes: UnsafeRawBufferPointer) throws(CommandDecodingError) {
        self.init(.stamp)
        var fields = ReusedFields()
        if let error = decode(bytes, reusing: &fields) { throw error }
    }

    /// Fills a new envelope. It is not returned, because each move of it would copy all its fields.
    mutating func decode(_ bytes: UnsafeRawBufferPointer, reusing fields: inout ReusedFields) -> CommandDecodingError? {
        var (reader, kind) = (CommandReader(cursor: ByteCursor(bytes)), CommandFormat.Kind?.none)
        do throws(CommandReader.Malformed) {
            if let error = reader.read(&kind) { return error }
            if kind == .attributed {
                origin = try WriteOrigin(&reader, reusing: &fields)
                if let error = reader.read(&kind) { return error }
            }
            if kind == .authorised || kind == .certified {
                let user = UserName(utf8: try reader.bytes(cachedIn: &fields.user))
                let revision = AuthRevision(try reader.varint())
                let key = kind == .certified ? try reader.bigEndian(UInt64.self) : 0
                guard kind == .authorised || key != 0 else { throw CommandReader.Malformed() }
                principal = Principal(user, at: revision, certificateKey: key)
                guard !reader.isAt(.authorised) else { throw CommandReader.Malformed() }
                if let error = reader.read(&kind) { return error }
            }
            if kind == .conditional {
                try conditions.read(&reader)
                guard !reader.isAt(.conditional), !reader.isAt(.authorised) else { throw CommandReader.Malformed() }
                if let error = reader.read(&kind) { return error }
            }
            guard let kind else { return .empty }
            fields.arrays.beginRequest()
            if kind == .put {
                command = .put(try reader.put(reusing: &fields.arrays))
            } else {
                command = try Command.body(of: kind, &reader, reusing: &fields)
            }
            guard reader.cursor.isAtEnd else { throw CommandReader.Malformed() }
            return kind == .put || kind == .transaction || kind == .deleteRange ? nil : misplacedPart
        } catch {
            return .malformed(kind: kind?.rawValue ?? 0)
        }
    }

    /// The error if a command that no client sends has conditions, a principal or an origin.
    private var misplacedPart: CommandDecodingError? {
        if !conditions.isEmpty, !command.mayHaveConditions,
            conditions.operation != nil || !command.isFencedAdministration
        {
            return .malformed(kind: CommandFormat.Kind.conditional.rawValue)
        }
        guard principal != nil || origin != nil, command.requirement == .membership else { return nil }
        return .malformed(kind: (principal == nil ? CommandFormat.Kind.attributed : .authorised).rawValue)
    }
}

extension CommandReader {
    /// Reads the kind and the version of a command.
    ///
    /// - Parameter kind: on entry the kind of the preceding part, and on return the new kind.
    @inline(__always)
    fileprivate mutating func read(_ kind: inout CommandFormat.Kind?) -> CommandDecodingError? {
        guard let number: UInt8 = cursor.readBigEndian() else {
            return kind.map { .malformed(kind: $0.rawValue) } ?? .empty
        }
        guard let version: UInt8 = cursor.readBigEndian() else { return .malformed(kind: number) }
        guard let next = CommandFormat.Kind(rawValue: number), version == CommandFormat.version(of: next) else {
            return .unknown(kind: number, version: version)
        }
        kind = next
        return nil
    }

    fileprivate func isAt(_ kind: CommandFormat.Kind) -> Bool { cursor.rest.first == kind.rawValue }
}
