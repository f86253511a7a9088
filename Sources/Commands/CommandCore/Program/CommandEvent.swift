package import Holdfast

/// An error that a command has met.
package enum CommandEvent: Sendable {
    /// A request of a command that goes on has failed. The command may continue.
    case requestFailed(HoldfastError)
    /// The command ends with this error. `cause` is the error of the cluster behind it, or the error itself.
    case ended(any Error, cause: HoldfastError?)
}
