internal import CLinux

/// A virtual network interface (tun(4)). `read` returns the IP packets that the kernel sends through it; `write` delivers packets to the kernel.
public struct Tunnel: ~Copyable, Sendable {
    private let descriptor: FileDescriptor

    /// Creates the interface in the calling thread's network namespace. It is removed with this value.
    ///
    /// - Parameters:
    ///   - addresses: IPv4 addresses in host order, all in the network that `mask` defines.
    ///   - packetBytesMax: the MTU of the interface.
    public init(name: String, addresses: [UInt32], mask: UInt32, packetBytesMax: Int) throws(SystemError) {
        let descriptor = FileDescriptor(
            owning: try Syscall.perform("open tunnel", on: name) { clinux_open_tunnel(name) })
        _ = try Syscall.perform("limit packets", on: name) { clinux_limit_packets(name, Int32(packetBytesMax)) }
        for (number, address) in addresses.enumerated() {
            // The kernel's naming scheme for additional addresses of an interface.
            let place = number == 0 ? name : "\(name):\(number)"
            _ = try Syscall.perform("switch on", on: place) { clinux_raise_interface(place, address, mask) }
        }
        self.descriptor = descriptor
    }

    /// Reads one packet.
    public borrowing func read(into bytes: UnsafeMutableRawBufferPointer) throws(SystemError) -> IOResult {
        try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("read") { clinux_read(raw, bytes.baseAddress, bytes.count) }
        }
    }

    /// Writes one packet.
    public borrowing func write(_ packet: UnsafeRawBufferPointer) throws(SystemError) -> IOResult {
        try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("write") { clinux_write(raw, packet.baseAddress, packet.count) }
        }
    }

    /// Passes the descriptor's number to `body`, for watching it.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try descriptor.withRaw(body)
    }
}
