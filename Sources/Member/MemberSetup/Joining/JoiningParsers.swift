internal import Services

/// Parsers of small files and messages that a member reads before it joins, for the fuzz targets.
package enum JoiningParsers {
    /// Decodes a ``ClusterInfo`` and encodes it again.
    package static func account(_ bytes: [UInt8]) -> [UInt8]? { ClusterInfo(decoding: bytes)?.encoded }

    /// Decodes the file `origin` of a data directory and encodes it again.
    package static func origin(_ bytes: [UInt8]) -> [UInt8]? { (try? MemberIdentity(decoding: bytes))?.encoded }

    /// The index in a simple token; nil for a text that is not one.
    package static func tokenIndex(_ text: [UInt8]) -> UInt64? { CallToken(text: text)?.index }
}
