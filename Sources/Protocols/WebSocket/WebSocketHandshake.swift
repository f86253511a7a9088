internal import Bytes

/// A client's request to upgrade from HTTP/1.1 to WebSocket (RFC 6455 §4.2.1).
public struct WebSocketHandshake: Hashable, Sendable {
    /// The HTTP error response to an invalid request.
    public struct Failure: Error, Hashable, Sendable {
        public var status: Int
        public var reason: String

        public init(status: Int, reason: String) {
            self.status = status
            self.reason = reason
        }
    }

    /// The value of `Sec-WebSocket-Accept` in the response.
    public let accept: String
    /// The token from `Sec-WebSocket-Protocol: Bearer, TOKEN`, the only header that a web page can set.
    /// The response must then select the protocol `Bearer`.
    public let token: String?

    public static let version = "13"
    public static let tokenProtocol = "Bearer"
    private static let keyBytes = 16
    private static let salt = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

    /// Whether a request asks for an upgrade to WebSocket. `values` returns all values of the header with the given lower-case name.
    public static func isRequested(_ values: (String) -> [String]) -> Bool {
        tokens(values("connection")).contains("upgrade") && tokens(values("upgrade")).contains("websocket")
    }

    public init(method: String, minorVersion: Int, _ values: (String) -> [String]) throws(Failure) {
        guard method == "GET", minorVersion > 0 else {
            throw Failure(status: 400, reason: "a WebSocket begins with GET of HTTP/1.1")
        }
        guard values("sec-websocket-version") == [Self.version] else {
            throw Failure(status: 426, reason: "Sec-WebSocket-Version must be \(Self.version)")
        }
        let keys = values("sec-websocket-key")
        guard keys.count == 1, let key = keys.first, key.utf8.count == 24,
            Base64.standard.decode(Array(key.utf8))?.count == Self.keyBytes
        else { throw Failure(status: 400, reason: "Sec-WebSocket-Key must be 16 bytes in base64") }
        accept = Self.accept(key)
        let protocols = Self.elements(values("sec-websocket-protocol"))
        guard protocols.first == Self.tokenProtocol else {
            token = nil
            return
        }
        guard protocols.count == 2, let last = protocols.last, !last.isEmpty else {
            throw Failure(status: 400, reason: "Sec-WebSocket-Protocol must be Bearer and one token")
        }
        token = last
    }

    static func accept(_ key: String) -> String {
        var text: [UInt8] = []
        SHA1.digest(of: Array((key + salt).utf8)).withUnsafeBytes { Base64.standard.append($0, to: &text) }
        return String(decoding: text, as: UTF8.self)
    }

    /// The elements of a comma-separated list that may span several header fields.
    private static func elements(_ values: [String]) -> [String] {
        values.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map { element in
            var text = element
            while let first = text.first, first == " " || first == "\t" { text.removeFirst() }
            while let last = text.last, last == " " || last == "\t" { text.removeLast() }
            return String(text)
        }
    }

    private static func tokens(_ values: [String]) -> [String] { elements(values).map { $0.lowercased() } }
}

/// SHA-1 (RFC 3174), only for the handshake. There it shows that the server speaks WebSocket; it has no security purpose.
enum SHA1 {
    static func digest(of bytes: [UInt8]) -> [UInt8] {
        var padded = bytes + [0x80]
        while padded.count % 64 != 56 { padded.append(0) }
        let bits = UInt64(bytes.count) * 8
        for place in (0..<8).reversed() { padded.append(UInt8(truncatingIfNeeded: bits >> (8 * UInt64(place)))) }
        var state: [UInt32] = [0x6745_2301, 0xEFCD_AB89, 0x98BA_DCFE, 0x1032_5476, 0xC3D2_E1F0]
        for start in stride(from: 0, to: padded.count, by: 64) { add(padded[start..<start + 64], to: &state) }
        return state.flatMap { word in (0..<4).reversed().map { UInt8(truncatingIfNeeded: word >> (8 * UInt32($0))) } }
    }

    private static func add(_ block: ArraySlice<UInt8>, to state: inout [UInt32]) {
        var words: [UInt32] = []
        for start in stride(from: block.startIndex, to: block.endIndex, by: 4) {
            words.append(block[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) })
        }
        for place in 16..<80 {
            words.append(rotate(words[place - 3] ^ words[place - 8] ^ words[place - 14] ^ words[place - 16], 1))
        }
        var (a, b, c, d, e) = (state[0], state[1], state[2], state[3], state[4])
        for (place, word) in words.enumerated() {
            let (mixed, constant): (UInt32, UInt32) =
                switch place {
                case 0..<20: (b & c | ~b & d, 0x5A82_7999)
                case 20..<40: (b ^ c ^ d, 0x6ED9_EBA1)
                case 40..<60: (b & c | b & d | c & d, 0x8F1B_BCDC)
                default: (b ^ c ^ d, 0xCA62_C1D6)
                }
            (a, b, c, d, e) = (rotate(a, 5) &+ mixed &+ e &+ constant &+ word, a, rotate(b, 30), c, d)
        }
        for (place, value) in [a, b, c, d, e].enumerated() { state[place] &+= value }
    }

    private static func rotate(_ word: UInt32, _ count: UInt32) -> UInt32 { word << count | word >> (32 - count) }
}
