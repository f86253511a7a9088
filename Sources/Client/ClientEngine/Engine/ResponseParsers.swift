/// Parsers of responses other than gRPC messages, for the fuzz targets.
package enum ResponseParsers {
    /// The name of an error in the details of a status.
    package static func reason(inDetails bytes: [UInt8]) -> String? { ErrorDetails(encoded: bytes)?.reason }

    /// The body of a page that came over HTTP/1.0.
    package static func page(in response: [UInt8]) -> [UInt8]? { try? PageReader.page(in: response) }
}
