internal import CFaultInjection
internal import Glibc
internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Injects faults into the system calls of one member: wrong clocks and faulty disks. Members run this program, which is linked with the fault
/// injection library.
final class FaultyKernel {
    enum Disk {
        case works
        case full
        /// Flushes fail with an error.
        case fails
        /// Flushes succeed, but the data is not durable.
        case forgets
        /// Flushes block until the fault ends.
        case stalls

        fileprivate var order: Int32 {
            switch self {
            case .works: Int32(FAULTY_DISK_WORKS)
            case .full: Int32(FAULTY_DISK_FULL)
            case .fails: Int32(FAULTY_DISK_FAILS)
            case .forgets: Int32(FAULTY_DISK_FORGETS)
            case .stalls: Int32(FAULTY_DISK_STALLS)
            }
        }
    }

    private let path: String
    private let orders: UnsafeMutableRawPointer
    /// The disk's condition in the fault phase while no fault is active. Before this phase, the disk works.
    let usualDisk: Disk

    /// - Parameter drift: how much faster the member's clocks run, in parts per million. The system time is not affected.
    private init(_ path: String, drift: Int, _ usualDisk: Disk) throws(SystemError) {
        guard let orders = faulty_kernel_orders(path) else {
            throw SystemError(Errno(rawValue: errno), call: "mmap", subject: path)
        }
        self.path = path
        self.orders = orders
        self.usualDisk = usualDisk
        faulty_kernel_set_drift(orders, Int64(drift))
    }

    deinit { faulty_kernel_release(orders) }

    /// Creates one for each member of a run, with their files in a subdirectory of the run.
    static func all(_ options: RunOptions, in directory: String) throws(CommandError) -> [FaultyKernel] {
        do throws(SystemError) {
            let folder = try Directory.open(directory).createDirectory("kernels")
            var kernels: [FaultyKernel] = []
            for member in 1...options.members {
                let drift = options.nemeses.contains(.clock) ? ClockFault.drift(of: member) : 0
                let disk = options.injectedBug == .flushing ? Disk.forgets : .works
                kernels.append(try FaultyKernel("\(folder.path)/m\(member)", drift: drift, disk))
            }
            return kernels
        } catch {
            throw CommandError("\(error)")
        }
    }

    /// The environment variables for the member's process.
    var environment: [String: String] { [FAULTY_KERNEL_VARIABLE: path] }

    /// - Parameter jump: the error of the system time; zero for the correct time.
    func setTimeOfDay(wrongBy jump: Duration) {
        faulty_kernel_set_wall_clock(orders, jump.components.seconds * 1_000_000_000)
    }

    /// Whether the member has ever read a wrong system time.
    var hasLiedAboutTime: Bool { faulty_kernel_lies(orders, Int32(FAULTY_TIME_OF_DAY)) > 0 }

    /// Whether a system call of the member has failed because of a disk fault.
    var hasRejected: Bool { faulty_kernel_lies(orders, Int32(FAULTY_DISK)) > 0 }

    func setDisk(_ disk: Disk) { faulty_kernel_set_disk(orders, disk.order) }

    /// Discards the data in the member's files that is not durable, and returns the number of discarded writes. The process must have ended.
    ///
    /// - Parameter kept: how many thousandths of this data are kept, as if the disk had already written them.
    func losePower(in directory: String, keeping kept: Int) throws(SystemError) -> Int {
        let count = faulty_kernel_lose(path, directory, Int32(kept))
        guard count >= 0 else {
            throw SystemError(Errno(rawValue: errno), call: "take back writes", subject: directory)
        }
        return Int(count)
    }
}
