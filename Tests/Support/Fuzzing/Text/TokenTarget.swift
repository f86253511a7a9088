internal import Bytes
internal import Credentials
internal import Server

/// Authentication tokens, and password hashes.
///
/// A fuzzer cannot guess the signature of a JSON web token. So with an even first byte the input is its header and claims on two lines, and the target signs them.
enum TokenTarget {
    static let target = FuzzTarget(
        "tokens", "tokens of clients, and hashes of passwords",
        dictionary: [
            "\"alg\":\"HS256\"", "\"typ\":\"JWT\"", "\"username\":", "\"revision\":", "\"exp\":", "\\u00e4", "$2a$10$",
        ],
        seeds: seeds, check: check)

    private static let key = [UInt8](repeating: 7, count: 32)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let text = input.first.map { $0 & 1 == 0 } == true ? signed(input.dropFirst()) : Array(input.dropFirst())
        if let token = JSONWebToken(text: text, sealedWith: key, now: 5) {
            try require(token.expiry > 5, "a token that has ended is rejected")
            let again = JSONWebToken(text: token.text(sealedWith: key), sealedWith: key, now: 5)
            try require(again == token, "a token that was read and written is the same")
        }
        if let index = JoiningParsers.tokenIndex(text) {
            try require(
                text.suffix(String(index).utf8.count).elementsEqual(String(index).utf8), "a token ends with its index")
        }
        if let hash = BcryptHash(text: text) {
            try require(hash.text == text, "a hash that was read and written is the same")
        }
        if let bytes = Base64.url.decodeExactly(text[...]) {
            try require(
                Base64.url.decodeExactly(Base64.url.encode(bytes)[...]) == bytes,
                "what was decoded and encoded is the same")
        }
    }

    private static func signed(_ parts: ArraySlice<UInt8>) -> [UInt8] {
        let halves = parts.split(separator: 0x0A, maxSplits: 1, omittingEmptySubsequences: false).map { Array($0) }
        let text = Base64.url.encode(halves.first ?? []) + [0x2E] + Base64.url.encode(halves.last ?? [])
        return text + [0x2E] + Base64.url.encode(HMAC.of(text, key: key).bytes)
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let claims = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}\n{\"exp\":1700000000,\"revision\":3,\"username\":\"ann\"}"
        let token = JSONWebToken(username: "ann", revision: 3, expiry: 9).text(sealedWith: key)
        let texts = [
            "abcdefghijklmnop.123", "$2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy",
            "{\"alg\":\"HS256\"}\n{\"a\":[{\"b\":null}],\"exp\":9,\"revision\":0,\"username\":\"\\u00e4\\ud83d\\ude00\"}",
        ]
        return [[0] + Array(claims.utf8), [1] + token, [0] + Array(texts[2].utf8)] + texts.map { [1] + Array($0.utf8) }
    }
}
