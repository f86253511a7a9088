/// A map of byte strings that can be read, replaced and appended to. A key that was never written has an empty value.
struct TextModel: SequentialModel {
    /// A byte string with its fingerprint, which is computed once and not at each step.
    struct Text: Hashable, Sendable {
        var bytes: [UInt8]
        var fingerprint: Fingerprint

        init(_ bytes: [UInt8]) {
            self.bytes = bytes
            fingerprint = Fingerprint(bytes)
        }
    }

    enum Action: Hashable, Sendable {
        case get
        case put(Text)
        case append(Text)
    }

    struct Input: Hashable, Sendable {
        var key: [UInt8]
        var action: Action

        init(_ key: [UInt8], _ action: Action) {
            self.key = key
            self.action = action
        }
    }

    enum Output: Hashable, Sendable {
        case value(Text)
        case done
    }

    init() {}

    var initialState: Fingerprint { .empty }
    func step(_ state: Fingerprint, _ input: Input, _ output: Output?) -> Fingerprint? {
        switch (input.action, output) {
        case (.get, .value(let text)): text.fingerprint == state ? state : nil
        case (.get, nil): state
        case (.put(let text), .done), (.put(let text), nil): text.fingerprint
        case (.append(let text), .done), (.append(let text), nil): state.appending(text.fingerprint)
        case (.get, .done), (.put, .value), (.append, .value): nil
        }
    }

    func isObservation(_ input: Input, _ output: Output) -> Bool { input.action == .get }
    func part(of input: Input) -> [UInt8] { input.key }

    func prepare(_ operations: [ClientOperation<Input, Output>]) -> [ClientOperation<Input, Output>] {
        operations.filter { $0.input.action != .get || $0.output != nil }
    }

    func describe(_ input: Input, _ output: Output?) -> String {
        let doubt = output == nil ? " ?" : ""
        switch input.action {
        case .get:
            guard case .value(let text) = output else { return "get → ?" }
            return "get → \(Self.ending(of: text.bytes))"
        case .put(let text): return "put \(Self.ending(of: text.bytes))\(doubt)"
        case .append(let text): return "append \(Self.ending(of: text.bytes))\(doubt)"
        }
    }

    /// The state contains no bytes, so they are collected from the last operations that wrote some.
    func describe(_ state: Fingerprint, after placed: ArraySlice<ClientOperation<Input, Output>>) -> String {
        var bytes: [UInt8] = []
        search: for operation in placed.reversed() where bytes.count <= Self.shownBytesMax {
            switch operation.input.action {
            case .get: continue
            case .append(let text): bytes = text.bytes + bytes
            case .put(let text):
                bytes = text.bytes + bytes
                break search
            }
        }
        return Self.ending(of: bytes)
    }

    func describe(_ part: [UInt8]) -> String { "key \(Self.ending(of: part))" }

    private static let shownBytesMax = 24

    /// Returns the end of a long string, because strings that grow by appending differ there.
    private static func ending(of bytes: [UInt8]) -> String {
        let shown = String(decoding: bytes.suffix(shownBytesMax), as: UTF8.self)
        return bytes.count > shownBytesMax ? "\"…\(shown)\"" : "\"\(shown)\""
    }
}

/// The length and a polynomial hash of a byte string. The fingerprint of a concatenation follows from those of its parts in constant time.
///
/// It replaces the string where a search would otherwise store millions of them. Two strings of equal length collide with a probability of about
/// length / 2⁶¹; the search would then treat them as equal.
struct Fingerprint: Hashable, Sendable {
    private(set) var length: Int
    var hash: UInt64
    /// The base to the power of the length. Appending this string multiplies the hash of the previous one by it.
    var power: UInt64

    static let empty = Fingerprint(length: 0, hash: 0, power: 1)
    init(length: Int, hash: UInt64, power: UInt64) {
        self.length = length
        self.hash = hash
        self.power = power
    }

    init(_ bytes: [UInt8]) {
        self = bytes.reduce(into: .empty) { whole, byte in
            whole = whole.appending(Fingerprint(length: 1, hash: UInt64(byte), power: Self.base))
        }
    }
    func appending(_ other: Fingerprint) -> Fingerprint {
        Fingerprint(
            length: length + other.length,
            hash: Self.reduced(Self.product(hash, other.power) + other.hash),
            power: Self.product(power, other.power))
    }

    /// The Mersenne prime 2⁶¹ − 1, and a base that was chosen at random once.
    static let prime: UInt64 = (1 << 61) - 1
    static let base: UInt64 = 0x0B5A_C1F3_9D27_64E9
    static func product(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let (high, low) = a.multipliedFullWidth(by: b)
        return reduced((high << 3 | low >> 61) + (low & prime))
    }
    static func reduced(_ sum: UInt64) -> UInt64 { sum >= prime ? sum - prime : sum }
}
