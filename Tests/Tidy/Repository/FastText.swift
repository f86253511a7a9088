import Foundation

/// Searches text bytewise, because the search terms are ASCII and `Character` operations are slow in debug builds.
extension String {
    /// Whether the text contains the words. Uses the C library's search.
    func holds(_ words: String) -> Bool {
        withCString { text in words.withCString { strstr(text, $0) != nil } }
    }

    var byLine: [Substring] {
        utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { Substring($0) }
    }
}

extension Substring {
    /// Sequences of letters, digits and underscores.
    var identifiers: [Substring] {
        utf8.split { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): false
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), 0x80...: false
            default: true
            }
        }.map { Substring($0) }
    }
}
