internal import Services

#if Mutations
    internal import LinuxSystem
    internal import Observability

    extension MemberServer {
        /// The signal at which one byte of this member's state changes in memory.
        static let changingSignal = Signal.user1
        private static let changedKey = "changed-byte"

        func changeByte() {
            let isChanged = host.changeByte(ofValueAt: Array(Self.changedKey.utf8))
            log.warn("a byte of the state was to be changed", ["key": .text(Self.changedKey), "is": .flag(isChanged)])
        }
    }
#endif
