internal import Glibc

/// An extended regular expression of POSIX over the bytes of a text. Swift's `Regex` is too slow for millions of values.
struct Pattern: @unchecked Sendable {
    /// Never freed, so a pattern must be a static constant. Threads can share it.
    private let compiled = UnsafeMutablePointer<regex_t>.allocate(capacity: 1)

    init(_ expression: String) {
        precondition(regcomp(compiled, expression, REG_EXTENDED | REG_NOSUB) == 0, "\(expression) is not valid")
    }

    func occurs(in text: String) -> Bool { regexec(compiled, text, 0, nil, 0) == 0 }
}
