public import LinuxSystem
public import TLS

/// Why a connection was closed.
public enum CloseReason: Error, Hashable, Sendable {
    /// This side closed it.
    case local
    /// The peer closed its side first.
    case peerFinished
    /// The peer did not read, and more than `ConnectionLimits.outputBytesMax` was waiting to be sent.
    case outputOverflow
    /// A socket error, for example a reset, a timeout or an unreachable peer.
    case failed(SystemError)
    /// The TLS handshake failed, or received data could not be decrypted.
    case insecure(TLSError)
}
