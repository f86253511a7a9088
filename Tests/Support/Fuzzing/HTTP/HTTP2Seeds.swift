internal import HPACK
internal import HTTP2

/// Seeds: HTTP/2 frames and connections.
enum HTTP2Seeds {
    /// Typical requests of gRPC clients, browsers and load balancers.
    static let requests: [HeaderList] = [
        [
            ":method": "POST", ":scheme": "http", ":path": "/etcdserverpb.KV/Range", ":authority": "localhost:2379",
            "content-type": "application/grpc", "user-agent": "grpc-go/1.26.0", "te": "trailers", "grpc-timeout": "5S",
        ],
        [
            ":method": "POST", ":scheme": "http", ":path": "/etcdserverpb.Watch/Watch", ":authority": "localhost:2379",
            "content-type": "application/grpc+proto", "te": "trailers", "hasleader": "true", "token": "abc.12",
        ],
        [":method": "GET", ":scheme": "https", ":path": "/health", ":authority": "example.org", "accept": "*/*"],
        [
            ":method": "POST", ":scheme": "http", ":path": "/grpc.health.v1.Health/Check", "grpc-encoding": "gzip",
            "content-type": "application/grpc", "trace-bin": "AAEC",
        ],
    ].map { HeaderList($0) }

    static let responses: [HeaderList] = [
        [":status": "200", "content-type": "application/grpc"],
        ["grpc-status": "5", "grpc-message": "not%20found"],
        [":status": "503", "content-type": "text/plain"],
        [":status": "100"],
    ].map { HeaderList($0) }

    static let greeting = preface + settings() + frame(4, 1)
    static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    static func frame(_ type: UInt8, _ flags: UInt8 = 0, _ stream: UInt32 = 0, _ payload: [UInt8] = []) -> [UInt8] {
        big(UInt32(payload.count)).dropFirst() + [type, flags] + big(stream) + payload
    }

    static func big(_ value: UInt32) -> [UInt8] { [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: value >> $0) } }

    static func settings(_ pairs: [(UInt16, UInt32)] = []) -> [UInt8] {
        frame(4, 0, 0, pairs.flatMap { [UInt8($0.0 >> 8), UInt8($0.0 & 0xFF)] + big($0.1) })
    }

    /// A gRPC message with its length prefix.
    static func message(_ bytes: [UInt8], isCompressed: Bool = false) -> [UInt8] {
        [isCompressed ? 1 : 0] + big(UInt32(bytes.count)) + bytes
    }

    /// Bytes from a client after the connection preface: calls with a body in one or several frames, and control frames.
    static func clientStreams(_ body: [UInt8]) -> [[UInt8]] {
        var encoder = HeaderEncoder()
        let blocks = requests.map { list in
            var block: [UInt8] = []
            encoder.encode(list, into: &block)
            return block
        }
        let calls = blocks.enumerated().map { index, block in
            frame(1, 4, UInt32(2 * index + 1), block) + frame(0, 1, UInt32(2 * index + 1), body)
        }
        let padded = frame(0, 0x9, 1, [3] + body + [0, 0, 0])
        let cut = blocks[0].count / 2
        let parts =
            frame(1, 0, 1, Array(blocks[0][..<cut])) + frame(9, 4, 1, Array(blocks[0][cut...])) + frame(0, 0, 1, body)
        let control: [UInt8] =
            settings([(1, 100), (3, 10), (4, 70_000), (5, 20_000), (6, 9_000)]) + frame(6, 0, 0, big(1) + big(2))
            + frame(8, 0, 0, big(1_000)) + frame(2, 0, 9, big(0) + [5]) + frame(200, 3, 9, [1, 2, 3])
        return [
            calls.flatMap { $0 }, calls[0], frame(1, 4, 1, blocks[0]) + padded, parts + frame(3, 0, 1, big(8)), control,
            calls[0] + control + frame(8, 0, 1, big(0x7FFF_FFFF)),
            frame(1, 5, 1, blocks[2]) + frame(7, 0, 0, big(0) + big(0)),
            frame(1, 0x25, 1, big(0) + [7] + blocks[0]),
        ]
    }

    /// Bytes from a server: responses to the streams 1, 3 and so on.
    static func serverStreams(_ body: [UInt8]) -> [[UInt8]] {
        var encoder = HeaderEncoder()
        let blocks = responses.map { list in
            var block: [UInt8] = []
            encoder.encode(list, into: &block)
            return block
        }
        let whole = frame(1, 4, 1, blocks[0]) + frame(0, 0, 1, body) + frame(1, 5, 1, blocks[1])
        return [
            whole, whole + frame(1, 5, 3, blocks[2]), frame(1, 4, 1, blocks[3]) + whole,
            whole + frame(3, 0, 3, big(7)) + frame(7, 0, 0, big(3) + big(0)),
            frame(1, 4, 1, blocks[0]) + frame(0, 0, 1, Array(body.prefix(7)))
                + frame(0, 1, 1, Array(body.dropFirst(7))),
            settings([(3, 1), (4, 10)]) + whole + frame(8, 0, 0, big(100)) + frame(6, 1, 0, big(1) + big(2)),
        ]
    }
}
