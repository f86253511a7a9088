/// What a power loss does to data that was not flushed.
public enum DiskCrash: CaseIterable, Hashable, Sendable {
    /// Loses all of it.
    case losesAll
    /// Keeps all of it, as if the disk had just written it. Data that a failed flush dropped is still lost.
    case keepsAll
    /// Keeps or loses each sector, length and name change separately.
    case tears
}

/// What happened to data that was not flushed.
public struct DiskCrashReport: Hashable, Sendable {
    public var sectorsKept = 0
    public var sectorsLost = 0
    /// Sectors with contents that they had between two writes.
    public var sectorsHalfway = 0
    /// Sectors whose file kept its new length but lost their contents, so that they show older data of those blocks.
    public var sectorsExposed = 0
    /// Files whose length differs from the one in the cache.
    public var lengthsLost = 0
    public var namesKept = 0
    public var namesLost = 0

    public init() {}

    /// Whether some data was kept and some lost.
    public var isTorn: Bool {
        sectorsHalfway > 0 || sectorsExposed > 0 || (sectorsKept > 0 && sectorsLost > 0)
            || (namesKept > 0 && namesLost > 0)
    }
}
