internal import Bytes

/// A command with what precedes it in the log, in this order: its origin, its principal and its conditions.
///
/// ``Command`` has the same as nested cases, each of which is an allocation. Writes take this form from the call to the store.
public struct CommandEnvelope: Sendable {
    public var origin: WriteOrigin?
    public var principal: Principal?
    public var conditions: Conditions?
    public var command: Command

    public init(_ command: Command) { self.command = command }

    /// Empty without a principal.
    var user: UserName { principal?.user ?? UserName(utf8: []) }

    public var nested: Command {
        var whole = command
        if let conditions { whole = .conditional(conditions, whole) }
        if let principal { whole = .authorised(principal, whole) }
        if let origin { whole = .attributed(origin, whole) }
        return whole
    }

    /// - Parameter encoded: the encoding of ``command``.
    public func encode(around encoded: [UInt8]) -> [UInt8] {
        guard origin != nil || principal != nil || conditions != nil else { return encoded }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(encoded.count + (origin == nil ? 64 : 160))
        if let origin {
            bytes.begin(.attributed)
            origin.encode(to: &bytes)
        }
        if let principal {
            bytes.begin(.authorised)
            bytes.append(principal)
        }
        if let conditions {
            bytes.begin(.conditional)
            conditions.encode(to: &bytes)
        }
        bytes += encoded
        return bytes
    }

    /// - Parameter likelyUser: shared instead of copied if it is the user of the command.
    init(decoding bytes: UnsafeRawBufferPointer, likelyUser: UserName? = nil) throws(CommandDecodingError) {
        var reader = CommandReader(cursor: ByteCursor(bytes))
        var kind = try reader.kind(after: nil)
        if kind == .attributed {
            guard let given = try? WriteOrigin(&reader) else { throw .malformed(kind: kind.rawValue) }
            (origin, kind) = (given, try reader.kind(after: kind))
        }
        if kind == .authorised {
            guard let given = reader.principal(likely: likelyUser), !reader.isAt(.authorised) else {
                throw .malformed(kind: kind.rawValue)
            }
            (principal, kind) = (given, try reader.kind(after: kind))
        }
        if kind == .conditional {
            guard let given = try? Conditions(&reader), !reader.isAt(.conditional), !reader.isAt(.authorised) else {
                throw .malformed(kind: kind.rawValue)
            }
            (conditions, kind) = (given, try reader.kind(after: kind))
        }
        do throws(CommandReader.Malformed) {
            command = try Command.body(of: kind, &reader)
        } catch {
            throw .malformed(kind: kind.rawValue)
        }
        guard reader.cursor.isAtEnd else { throw .malformed(kind: kind.rawValue) }
        if conditions != nil, !command.mayHaveConditions {
            throw .malformed(kind: CommandFormat.Kind.conditional.rawValue)
        }
        // Only a client's command has a principal or an origin.
        if principal != nil || origin != nil, command.requirement == .membership {
            throw .malformed(kind: (principal == nil ? CommandFormat.Kind.attributed : .authorised).rawValue)
        }
    }
}

extension CommandReader {
    /// Reads the kind and the version of a command.
    ///
    /// - Parameter outer: the kind of the part before it.
    fileprivate mutating func kind(after outer: CommandFormat.Kind?) throws(CommandDecodingError) -> CommandFormat.Kind
    {
        guard let number = try? byte() else { throw outer.map { .malformed(kind: $0.rawValue) } ?? .empty }
        guard let version = try? byte() else { throw .malformed(kind: number) }
        guard let kind = CommandFormat.Kind(rawValue: number), version == CommandFormat.version(of: kind) else {
            throw .unknown(kind: number, version: version)
        }
        return kind
    }

    fileprivate func isAt(_ kind: CommandFormat.Kind) -> Bool { cursor.rest.first == kind.rawValue }

    fileprivate mutating func principal(likely: UserName?) -> Principal? {
        guard let length = cursor.readVarint(), let name = cursor.readSlice(Int(clamping: length)),
            let revision = cursor.readVarint()
        else { return nil }
        if let likely, likely.utf8.withUnsafeBytes(name.isEqual) {
            return Principal(likely, at: AuthRevision(revision))
        }
        return Principal(UserName(utf8: [UInt8](name)), at: AuthRevision(revision))
    }
}
