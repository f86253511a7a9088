internal import CLinux

/// The memory and processors that this process may use: those of the machine, unless a cgroup (version 1 or 2) or a resource limit allows less.
public struct ResourceLimits: Hashable, Sendable {
    public var memoryBytes: Int
    public var processors: Int

    public init(memoryBytes: Int, processors: Int) { (self.memoryBytes, self.processors) = (memoryBytes, processors) }

    public static var current: ResourceLimits {
        var limits = ResourceLimits(memoryBytes: Int(clinux_memory_bytes()), processors: ThisProcess.processorCount)
        limits.applyCgroups { path in
            (try? File.open(path, .read).readAll(bytesMax: 16 << 20)).map { String(decoding: $0, as: UTF8.self) }
        }
        return limits
    }

    /// The limits of a cgroup also bind all below it, so this reads each one from the mount point down to that of the process.
    mutating func applyCgroups(reading read: (_ path: String) -> String?) {
        let mounts = (read("/proc/self/mountinfo") ?? "").split(separator: "\n").compactMap(Mount.init)
        for line in (read("/proc/self/cgroup") ?? "").split(separator: "\n") {
            // cgroups(7): hierarchy ID, controllers (none in version 2), path.
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let controllers = fields[1].split(separator: ",")
            for mount in mounts where mount.has(controllers) {
                for folder in mount.folders(to: fields[2]) {
                    // Version 1 names the limit of the parents here, which a container cannot see.
                    let words = read("\(folder)/memory.stat")?.split(whereSeparator: \.isWhitespace) ?? []
                    let inherited = words.drop { $0 != "hierarchical_memory_limit" }.dropFirst().first.flatMap {
                        Int($0)
                    }
                    if let inherited, inherited > 0 { memoryBytes = min(memoryBytes, inherited) }
                    apply { read("\(folder)/\($0)")?.split(whereSeparator: \.isWhitespace).map { Int($0) } ?? [] }
                }
            }
        }
    }

    /// `numbers` returns the words of one of the cgroup's files; `max` is nil.
    private mutating func apply(_ numbers: (_ file: String) -> [Int?]) {
        for file in ["memory.max", "memory.high", "memory.limit_in_bytes"] {
            if case let bytes?? = numbers(file).first, bytes > 0 { memoryBytes = min(memoryBytes, bytes) }
        }
        let cpu = numbers("cpu.max") + numbers("cpu.cfs_quota_us") + numbers("cpu.cfs_period_us")
        if cpu.count == 2, let quota = cpu[0], let period = cpu[1], quota > 0, period > 0 {
            processors = min(processors, (quota - 1) / period + 1)
        }
    }

    /// A line of /proc/self/mountinfo (proc(5)) for a cgroup file system.
    private struct Mount {
        /// The cgroup that appears at the mount point. In a container it is not the top one.
        var root: [Substring]
        var point: Substring
        /// Nil in version 2.
        var options: [Substring]?

        init?(_ line: Substring) {
            let fields = line.split(separator: " ")
            guard let dash = fields.firstIndex(of: "-"), dash > 4, fields.count > dash + 3,
                fields[dash + 1] == "cgroup" || fields[dash + 1] == "cgroup2"
            else { return nil }
            (root, point) = (fields[3].split(separator: "/"), fields[4])
            options = fields[dash + 1] == "cgroup" ? fields[dash + 3].split(separator: ",") : nil
        }

        func has(_ controllers: [Substring]) -> Bool {
            options.map { controllers.contains(where: $0.contains) } ?? controllers.isEmpty
        }

        func folders(to cgroup: Substring) -> [String] {
            let names = cgroup.split(separator: "/")
            guard names.starts(with: root), !names.contains("..") else { return [String(point)] }
            return (root.count...names.count).map { ([point] + names[root.count..<$0]).joined(separator: "/") }
        }
    }
}

/// The memory of this process that is in RAM.
public enum ResidentMemory {
    /// Takes one system call. 0 if /proc is not mounted.
    public static var bytes: Int { Int(clinux_resident_bytes()) }

    /// Returns the allocator's free pages to the kernel. Takes time in proportion to the number of free blocks.
    public static func trim() { clinux_trim_memory() }
}
