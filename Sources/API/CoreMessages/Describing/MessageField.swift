internal import Bytes
public import Protobuf

/// One field of a ``DescribedMessage``: its name, number and type, and the stored property that has its value.
public struct MessageField<Message: ProtobufMessage>: Sendable {
    public typealias Path<Value> = WritableKeyPath<Message, Value>

    let descriptor: FieldDescriptor
    let codec: FieldCodec

    /// `read` and `write` get the address of the property.
    private init<Value>(
        _ descriptor: FieldDescriptor, _ path: Path<Value>,
        read: @escaping FieldCodec.Read, write: @escaping FieldCodec.Write
    ) {
        guard let offset = MemoryLayout<Message>.offset(of: path) else {
            unreachable("the value of each field is a stored property")
        }
        self.descriptor = descriptor
        codec = FieldCodec(number: descriptor.number, offset: offset, read: read, write: write)
    }
}

/// Short constructors for the tables, one for each type of field.
extension MessageField {
    package static func bool(_ number: Int, _ name: String, _ path: Path<Bool>) -> Self {
        Self(.bool(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: Bool.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: Bool.self).pointee)
        }
    }

    package static func uint32(_ number: Int, _ name: String, _ path: Path<UInt32>) -> Self {
        Self(.uint32(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: UInt32.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: UInt32.self).pointee)
        }
    }

    package static func uint64(_ number: Int, _ name: String, _ path: Path<UInt64>) -> Self {
        Self(.uint64(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: UInt64.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: UInt64.self).pointee)
        }
    }

    package static func int64(_ number: Int, _ name: String, _ path: Path<Int64>) -> Self {
        Self(.int64(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: Int64.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: Int64.self).pointee)
        }
    }

    package static func uint64s(_ number: Int, _ name: String, _ path: Path<[UInt64]>) -> Self {
        Self(.uint64(number, name, repeated: true), path) { value, reader throws(ProtobufError) in
            try reader.append(to: &value.assumingMemoryBound(to: [UInt64].self).pointee)
        } write: {
            $1.appendElements(number, $0.assumingMemoryBound(to: [UInt64].self).pointee)
        }
    }

    package static func int64s(_ number: Int, _ name: String, _ path: Path<[Int64]>) -> Self {
        Self(.int64(number, name, repeated: true), path) { value, reader throws(ProtobufError) in
            try reader.append(to: &value.assumingMemoryBound(to: [Int64].self).pointee)
        } write: {
            $1.appendElements(number, $0.assumingMemoryBound(to: [Int64].self).pointee)
        }
    }

    package static func string(_ number: Int, _ name: String, _ path: Path<String>) -> Self {
        Self(.string(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: String.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: String.self).pointee)
        }
    }

    package static func strings(_ number: Int, _ name: String, _ path: Path<[String]>) -> Self {
        Self(.string(number, name, repeated: true), path) { value, reader throws(ProtobufError) in
            try reader.append(to: &value.assumingMemoryBound(to: [String].self).pointee)
        } write: {
            $1.appendElements(number, $0.assumingMemoryBound(to: [String].self).pointee)
        }
    }

    package static func bytes(_ number: Int, _ name: String, _ path: Path<[UInt8]>) -> Self {
        Self(.bytes(number, name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: [UInt8].self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: [UInt8].self).pointee)
        }
    }

    package static func byteStrings(_ number: Int, _ name: String, _ path: Path<[[UInt8]]>) -> Self {
        Self(.bytes(number, name, repeated: true), path) { value, reader throws(ProtobufError) in
            try reader.append(to: &value.assumingMemoryBound(to: [[UInt8]].self).pointee)
        } write: {
            $1.appendElements(number, $0.assumingMemoryBound(to: [[UInt8]].self).pointee)
        }
    }

    /// An enum field; `type` is the full name of the enum.
    package static func enumeration<Value: ProtobufEnum>(
        _ number: Int, _ name: String, _ type: String, _ path: Path<Value>
    )
        -> Self
    {
        Self(.enumeration(number, name, type), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: Value.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: Value.self).pointee)
        }
    }

    package static func message<Part: DescribedMessage>(_ number: Int, _ name: String, _ path: Path<Part?>) -> Self {
        Self(.message(number, name, Part.name), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: Part?.self).pointee)
        } write: {
            $1.appendField(number, $0.assumingMemoryBound(to: Part?.self).pointee)
        }
    }

    package static func messages<Part: DescribedMessage>(_ number: Int, _ name: String, _ path: Path<[Part]>) -> Self {
        Self(.message(number, name, Part.name, repeated: true), path) {
            value, reader throws(ProtobufError) in
            try reader.append(to: &value.assumingMemoryBound(to: [Part].self).pointee)
        } write: {
            $1.appendElements(number, $0.assumingMemoryBound(to: [Part].self).pointee)
        }
    }

    /// Field 1 of every response of etcd.
    package static func responseHeader(_ path: Path<ResponseHeader?>) -> Self {
        header("etcdserverpb.ResponseHeader", path)
    }

    /// Field 1 of every response of `holdfast.v1`, with the fields of etcd's response header.
    package static func header(_ path: Path<ResponseHeader?>) -> Self { header("holdfast.v1.Header", path) }

    private static func header(_ type: String, _ path: Path<ResponseHeader?>) -> Self {
        Self(.message(1, "header", type), path) { value, reader throws(ProtobufError) in
            try reader.read(into: &value.assumingMemoryBound(to: ResponseHeader?.self).pointee)
        } write: {
            $1.appendField(1, $0.assumingMemoryBound(to: ResponseHeader?.self).pointee)
        }
    }
}
