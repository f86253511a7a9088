internal import Bytes

/// The payload of a configuration entry: a configuration, followed by the tag of the request that changed it.
///
/// This module does not interpret the tag. It is empty in entries that a leader appends itself,
/// to leave a joint configuration or to promote a pending voter.
public struct ConfigurationEntry: Hashable, Sendable {
    public var configuration: Configuration
    public var tag: [UInt8]

    /// Maximum length of a tag in bytes. A longer one is rejected with ``ConfigurationError/tagTooLong``.
    public static let tagBytesMax = 64

    public init(_ configuration: Configuration, tag: [UInt8] = []) {
        self.configuration = configuration
        self.tag = tag
    }

    public var encoded: [UInt8] { configuration.encoded + tag }

    /// Returns nil if the bytes do not start with a well-formed configuration, or if more than ``ConfigurationEntry/tagBytesMax`` bytes follow it.
    public init?(decoding bytes: [UInt8]) {
        let decoded: ConfigurationEntry? = bytes.withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            guard let configuration = Configuration(from: &cursor), cursor.count <= Self.tagBytesMax else { return nil }
            return ConfigurationEntry(configuration, tag: Array(cursor.rest))
        }
        guard let decoded else { return nil }
        self = decoded
    }
}
