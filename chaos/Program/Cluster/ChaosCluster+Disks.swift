internal import LinuxSystem

/// Fault injection for the members' disks.
extension ChaosCluster {
    /// How long flushes are delayed before a power failure, so that there is data to lose.
    private static let stall = Duration.milliseconds(20)

    /// Returns nil unless a nemesis of the run needs it.
    func kernel(of member: Int) -> FaultyKernel? { kernels.isEmpty ? nil : kernels[member - 1] }

    /// Kills members at the same time, discards all data that was not durable, and returns the number of discarded writes for each.
    func cutPower(of members: [Int], keeping kept: Int) throws(SystemError) -> [Int] {
        for member in members where ailing[member] == nil {
            guard let kernel = kernel(of: member), case .works = kernel.usualDisk else { continue }
            kernel.setDisk(.stalls)
        }
        Clocks.sleep(Self.stall)
        for member in members { try kill(member) }
        var counts: [Int] = []
        for member in members {
            guard let kernel = kernel(of: member) else { continue }
            counts.append(try kernel.losePower(in: DataDirectory.files(in: dataPath(of: member)), keeping: kept))
            kernel.setDisk(ailing[member] ?? kernel.usualDisk)
        }
        return counts
    }

    /// Injects a disk fault. The member may exit from now on.
    func breakDisk(of member: Int, _ disk: FaultyKernel.Disk) {
        ailing[member] = disk
        kernel(of: member)?.setDisk(disk)
    }

    /// Ends a disk fault and restarts the member. If flushes failed, the data that was not durable is discarded, as if the disk had been replaced.
    func repairDisk(of member: Int, keeping kept: Int) throws(SystemError) {
        guard let kernel = kernel(of: member) else { return }
        if case .fails? = ailing[member] {
            try kill(member)
            _ = try kernel.losePower(in: DataDirectory.files(in: dataPath(of: member)), keeping: kept)
        }
        kernel.setDisk(kernel.usualDisk)
        try noticeEnds()
        ailing[member] = nil
        try start(member)
    }
}
