public import Protobuf

/// One field of a ``DescribedMessage``: its name, number and type, and the property that stores it.
public struct MessageField<Message: ProtobufMessage>: Sendable {
    typealias Read = @Sendable (inout Message, inout ProtobufReader) throws(ProtobufError) -> Void
    typealias Write = @Sendable (Message, inout [UInt8]) -> Void
    /// The property of a message that stores a value.
    public typealias Path<Value> = any WritableKeyPath<Message, Value> & Sendable

    let descriptor: FieldDescriptor
    let read: Read
    let write: Write
    /// The type of a field that is a described message.
    let part: (any DescribedMessage.Type)?

    private init(
        _ descriptor: FieldDescriptor, part: (any DescribedMessage.Type)? = nil, read: @escaping Read,
        write: @escaping Write
    ) {
        (self.descriptor, self.part) = (descriptor, part)
        self.read = read
        self.write = write
    }
}

/// Short constructors for the tables, one for each type of field.
extension MessageField {
    package static func bool(_ number: Int, _ name: String, _ path: Path<Bool>) -> Self {
        Self(.bool(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func uint32(_ number: Int, _ name: String, _ path: Path<UInt32>) -> Self {
        Self(.uint32(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func uint64(_ number: Int, _ name: String, _ path: Path<UInt64>) -> Self {
        Self(.uint64(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func int64(_ number: Int, _ name: String, _ path: Path<Int64>) -> Self {
        Self(.int64(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func uint64s(_ number: Int, _ name: String, _ path: Path<[UInt64]>) -> Self {
        Self(.uint64(number, name, repeated: true)) { message, reader throws(ProtobufError) in
            try reader.append(to: &message[keyPath: path])
        } write: {
            $1.appendElements(number, $0[keyPath: path])
        }
    }

    package static func int64s(_ number: Int, _ name: String, _ path: Path<[Int64]>) -> Self {
        Self(.int64(number, name, repeated: true)) { message, reader throws(ProtobufError) in
            try reader.append(to: &message[keyPath: path])
        } write: {
            $1.appendElements(number, $0[keyPath: path])
        }
    }

    package static func string(_ number: Int, _ name: String, _ path: Path<String>) -> Self {
        Self(.string(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func strings(_ number: Int, _ name: String, _ path: Path<[String]>) -> Self {
        Self(.string(number, name, repeated: true)) { message, reader throws(ProtobufError) in
            try reader.append(to: &message[keyPath: path])
        } write: {
            $1.appendElements(number, $0[keyPath: path])
        }
    }

    package static func bytes(_ number: Int, _ name: String, _ path: Path<[UInt8]>) -> Self {
        Self(.bytes(number, name)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func byteStrings(_ number: Int, _ name: String, _ path: Path<[[UInt8]]>) -> Self {
        Self(.bytes(number, name, repeated: true)) { message, reader throws(ProtobufError) in
            try reader.append(to: &message[keyPath: path])
        } write: {
            $1.appendElements(number, $0[keyPath: path])
        }
    }

    /// An enum field; `type` is the full name of the enum.
    package static func enumeration<Value: ProtobufEnum>(
        _ number: Int, _ name: String, _ type: String, _ path: Path<Value>
    )
        -> Self
    {
        Self(.enumeration(number, name, type)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func message<Part: DescribedMessage>(_ number: Int, _ name: String, _ path: Path<Part?>) -> Self {
        Self(.message(number, name, Part.name), part: Part.self) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(number, $0[keyPath: path])
        }
    }

    package static func messages<Part: DescribedMessage>(_ number: Int, _ name: String, _ path: Path<[Part]>) -> Self {
        Self(.message(number, name, Part.name, repeated: true), part: Part.self) {
            message, reader throws(ProtobufError) in
            try reader.append(to: &message[keyPath: path])
        } write: {
            $1.appendElements(number, $0[keyPath: path])
        }
    }

    /// Field 1 of every response of etcd.
    package static func responseHeader(_ path: Path<ResponseHeader?>) -> Self {
        header("etcdserverpb.ResponseHeader", path)
    }

    /// Field 1 of every response of `holdfast.v1`, with the fields of etcd's response header.
    package static func header(_ path: Path<ResponseHeader?>) -> Self { header("holdfast.v1.Header", path) }

    private static func header(_ type: String, _ path: Path<ResponseHeader?>) -> Self {
        Self(.message(1, "header", type)) { message, reader throws(ProtobufError) in
            try reader.read(into: &message[keyPath: path])
        } write: {
            $1.appendField(1, $0[keyPath: path])
        }
    }
}
