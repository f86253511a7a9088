internal import Protobuf

/// The stable name of an error and its related number, from the `google.rpc.Status` in `grpc-status-details-bin`.
struct ErrorDetails {
    private(set) var reason = ""
    private(set) var current: Int64?
    /// The numbers, counted from 1, of the request's changes whose value has another owner.
    private(set) var takenParts: [Int] = []

    /// Nil if there is no `ErrorInfo` or the bytes are malformed. The status alone is then sufficient.
    init?(encoded bytes: [UInt8]) {
        let isRead: Void? = bytes.withUnsafeBytes { bytes in
            try? Self.forEachField(bytes) { number, value throws(ProtobufError) in
                guard number == 3 else { return }
                try Self.forEachField(value) { number, value throws(ProtobufError) in
                    guard number == 2 else { return }
                    try readInfo(value)
                }
            }
        }
        guard isRead != nil, !reason.isEmpty else { return nil }
    }

    private mutating func readInfo(_ bytes: UnsafeRawBufferPointer) throws(ProtobufError) {
        var (name, numbers) = ("", [String: Int64]())
        try Self.forEachField(bytes) { number, value throws(ProtobufError) in
            if number == 1 { name = String(decoding: value, as: UTF8.self) }
            guard number == 3 else { return }
            var entry: [Int: String] = [:]
            try Self.forEachField(value) { number, value throws(ProtobufError) in
                entry[number] = String(decoding: value, as: UTF8.self)
            }
            numbers[entry[1] ?? ""] = entry[2].flatMap { Int64($0) }
        }
        if reason.isEmpty { (reason, current) = (name, numbers["current"]) }
        if name == HoldfastError.Code.taken.name, let part = numbers["part"] { takenParts.append(Int(part)) }
    }

    /// Calls `body` for each field with a length, and skips all others.
    private static func forEachField(
        _ bytes: UnsafeRawBufferPointer, _ body: (Int, UnsafeRawBufferPointer) throws(ProtobufError) -> Void
    ) throws(ProtobufError) {
        var reader = ProtobufReader(bytes, limits: .request)
        while let number = try reader.nextField() {
            if let value = try reader.readSlice() { try body(number, value) }
        }
    }
}
