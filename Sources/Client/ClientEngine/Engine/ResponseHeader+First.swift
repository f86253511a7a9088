internal import EtcdAPI
internal import Protobuf

extension ResponseHeader {
    /// The header of any response, which is its first field.
    static func first(in response: [UInt8]) -> ResponseHeader? {
        response.withUnsafeBytes { bytes in
            var reader = ProtobufReader(bytes, limits: .response)
            var header: ResponseHeader?
            guard (try? reader.nextField()) == 1, (try? reader.read(into: &header)) != nil else { return nil }
            return header
        }
    }
}
