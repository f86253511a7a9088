internal import Bytes
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// The keys and values of a simulated cluster, and the revisions that its API servers know from their caches.
final class KubernetesObjects: Sendable {
    let prefix = Array("holdfast-bench/\(String(UInt32.random(in: .min ... .max), radix: 36))/".utf8)
    let revisions: Mutex<(nodes: [Int64], leases: [Int64])>
    /// The leases of events, for their revocation at the end.
    let granted = Mutex<[Int64]>([])
    /// Random bytes, so that compression cannot distort the result.
    private let filling = (0..<KubernetesMix.Size.runningPod).map { _ in UInt8.random(in: .min ... .max) }

    init(nodes: Int) { revisions = Mutex((Array(repeating: 0, count: nodes), Array(repeating: 0, count: nodes))) }

    /// The resources that change, and are watched.
    static let watched = ["minions", "leases", "pods"]

    func folder(_ resource: String) -> [UInt8] { prefix + "\(resource)/".utf8 }

    func node(_ number: Int) -> [UInt8] { prefix + "minions/node-\(number)".utf8 }
    func lease(_ number: Int) -> [UInt8] { prefix + "leases/kube-node-lease/node-\(number)".utf8 }
    func pod(_ number: Int) -> [UInt8] { prefix + "pods/default/pod-\(number)".utf8 }
    func event(_ event: Int, ofPod number: Int) -> [UInt8] { prefix + "events/default/pod-\(number).\(event)".utf8 }

    /// A value that begins with the current time, so that watchers can tell how late it arrives.
    func value(bytes: Int) -> [UInt8] {
        var value = Array(filling[..<bytes])
        value.overwriteBigEndian(Clocks.monotonic(), at: 0)
        return value
    }

    /// The time since a value was made.
    static func age(of value: Value) -> Duration? {
        value.bytes.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return cursor.readBigEndian(UInt64.self).map { .nanoseconds(Int64(clamping: Clocks.monotonic() &- $0)) }
        }
    }
}
