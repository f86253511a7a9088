internal import EtcdAPI
internal import LinuxSystem

/// The IDs that Holdfast gives to items: `t`, and 16 hexadecimal digits each for the time and a random number.
///
/// The format distinguishes an item from an application's key below the same name. The time lets workers find the
/// oldest item without sorting.
package enum ItemID {
    /// All new IDs are in this range. A permission for it covers neither the queue `NAME/urgent` nor the key `NAME/password`.
    package static let newRange = QueueLayout.newRange

    package static func make(at time: UInt64 = Clocks.realtime(), _ random: UInt64 = SystemRandom.seed()) -> [UInt8] {
        QueueLayout.id(at: time, random)
    }

    /// Different IDs give different texts, also in an environment variable.
    static func text(of id: [UInt8]) -> String {
        (id.contains(0) ? nil : String(validating: id, as: UTF8.self)) ?? FencingToken.escaped(id)
    }
}
