internal import Bytes

extension [UInt8] {
    package mutating func append(signed integer: Int64) { appendVarint(UInt64(bitPattern: integer)) }
}
