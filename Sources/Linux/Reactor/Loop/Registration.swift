internal import LinuxSystem

/// The owner of a watched descriptor.
enum EventSource {
    case none
    case bell
    case signals
    case listener(Listener)
    case attempt(ConnectionAttempt)
    case connection(Connection)
}

/// An entry of the loop's table of descriptors.
///
/// The event's user data contains the number too. Within one turn a handler may close a descriptor, and the kernel may reuse it for a new socket
/// while an event for the old one is still pending. The number distinguishes them.
struct Registration {
    var number: UInt32 = 0
    var source = EventSource.none

    static func eventData(number: UInt32, raw: Int32) -> UInt64 {
        UInt64(number) << 32 | UInt64(truncatingIfNeeded: FileDescriptor.index(of: raw))
    }
}
