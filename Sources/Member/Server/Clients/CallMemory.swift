/// Memory that calls hold or may hold, in bytes: those of one connection, or of all.
struct CallMemory: Equatable {
    /// Open calls, watchers, and requests that are arriving.
    var all = 0
    /// Only the last of these. They have their own room, so that open calls and watchers cannot keep large writes out.
    var arriving = 0
}
