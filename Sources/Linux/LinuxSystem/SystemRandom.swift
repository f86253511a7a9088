internal import Bytes
internal import CLinux

/// Random bytes from the kernel, suitable for IDs and tokens. Programs seed their generators here.
public enum SystemRandom {
    public static func seed() -> UInt64 {
        var seed: UInt64 = 0
        withUnsafeMutableBytes(of: &seed) { fill($0) }
        return seed
    }

    public static func bytes(_ count: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        bytes.withUnsafeMutableBytes { fill($0) }
        return bytes
    }

    /// Turns random bytes into characters of the alphabet, all equally likely. Bytes beyond the last whole multiple of the alphabet's length are
    /// skipped, because they would make its first characters more likely.
    public static func characters(of alphabet: [UInt8], from random: [UInt8]) -> [UInt8] {
        let fair = 256 / alphabet.count * alphabet.count
        return random.filter { $0 < fair }.map { alphabet[Int($0) % alphabet.count] }
    }

    private static func fill(_ buffer: UnsafeMutableRawBufferPointer) {
        var filled = 0
        while filled < buffer.count {
            let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...])
            do throws(SystemError) {
                filled += Int(try Syscall.perform("getrandom") { clinux_random(rest.baseAddress, rest.count) })
            } catch {
                unreachable("the kernel has random bytes: \(error)")
            }
        }
    }
}
