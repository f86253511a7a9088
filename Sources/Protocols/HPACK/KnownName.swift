/// A header field name that has a meaning for the layers above. It is recognized once, when the name is first read.
///
/// The dynamic table stores the recognized name with each entry, so repeated fields need no comparison of bytes.
/// Names of the static table (RFC 7541 appendix A) have the index of their first entry there; the other names follow.
public struct KnownName: Hashable, Sendable {
    public let rawValue: UInt8

    @inlinable
    init(_ rawValue: UInt8) { self.rawValue = rawValue }

    /// Any name that this module does not recognize.
    @inlinable public static var other: Self { Self(0) }
    @inlinable public static var authority: Self { Self(1) }
    @inlinable public static var method: Self { Self(2) }
    @inlinable public static var path: Self { Self(4) }
    @inlinable public static var scheme: Self { Self(6) }
    @inlinable public static var status: Self { Self(8) }
    @inlinable public static var acceptEncoding: Self { Self(16) }
    @inlinable public static var authorization: Self { Self(23) }
    @inlinable public static var contentLength: Self { Self(28) }
    @inlinable public static var contentType: Self { Self(31) }
    @inlinable public static var cookie: Self { Self(32) }
    @inlinable public static var transferEncoding: Self { Self(57) }
    @inlinable public static var userAgent: Self { Self(58) }
    @inlinable public static var te: Self { Self(64) }
    @inlinable public static var grpcTimeout: Self { Self(65) }
    @inlinable public static var grpcEncoding: Self { Self(66) }
    @inlinable public static var grpcAcceptEncoding: Self { Self(67) }
    @inlinable public static var grpcStatus: Self { Self(68) }
    @inlinable public static var grpcMessage: Self { Self(69) }
    @inlinable public static var connection: Self { Self(70) }
    @inlinable public static var keepAlive: Self { Self(71) }
    @inlinable public static var proxyConnection: Self { Self(72) }
    @inlinable public static var upgrade: Self { Self(73) }
    @inlinable public static var `protocol`: Self { Self(74) }

    /// Names that are not in the static table, at the position `rawValue - 64`.
    static let extra: [StaticString] = [
        "te", "grpc-timeout", "grpc-encoding", "grpc-accept-encoding", "grpc-status", "grpc-message",
        "connection", "keep-alive", "proxy-connection", "upgrade", ":protocol",
    ]
}
