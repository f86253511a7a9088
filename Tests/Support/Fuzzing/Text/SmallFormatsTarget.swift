internal import Bytes
internal import Holdfast
internal import LinuxSystem
internal import LocalCluster
internal import Raft
internal import Server
internal import TLS

/// Small binary and text formats: one byte selects the format, and the rest is its input.
enum SmallFormatsTarget {
    static let target = FuzzTarget(
        "small-formats", "DNS responses, accounts of clusters, signatures, small files of members",
        dictionary: ["HFORIGIN", "holdfast cluster state 1\n", "members ", "end\n", "refused "], seeds: seeds,
        check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        guard let first = input.first else { return }
        let bytes = Array(input.dropFirst())
        switch first % 9 {
        case 0:
            let records = ServiceRecord.read(bytes[...]) ?? []
            try require(records.count <= bytes.count, "a response has no more records than bytes")
        case 1: try checkWritten(bytes, "an account of a cluster", JoiningParsers.account)
        case 2:
            // Adds the correct checksum, because a fuzzer does not find it by chance.
            var sealed = bytes
            sealed.appendBigEndian(CRC32C.of(bytes))
            try checkWritten(sealed, "the origin of a member", JoiningParsers.origin)
        case 3: try checkWritten(bytes, "the state of a local cluster") { ClusterState(decoding: $0)?.encoded() }
        case 4: try checkWritten(bytes, "a request to a supervisor") { ControlRequest(decoding: $0)?.encoded() }
        case 5: try checkWritten(bytes, "the response of a supervisor") { ControlReply(decoding: $0)?.encoded() }
        case 6:
            try checkWritten(bytes, "a signature") { CurveSignature(der: $0, bytesPerNumber: 32)?.der }
            try checkWritten(bytes, "a signature") { CurveSignature(joined: $0, bytesPerNumber: 32)?.joined }
        case 7:
            let page = ResponseParsers.page(in: bytes) ?? []
            try require(bytes.suffix(page.count).elementsEqual(page), "a page is the end of its response")
        default:
            _ = ResponseParsers.reason(inDetails: bytes)
            let text = String(decoding: bytes, as: UTF8.self)
            if let token = FencingToken(text) {
                try require(
                    FencingToken(token.description) == token, "a fencing token that was read and written is the same")
            }
        }
    }

    private static func checkWritten(_ bytes: [UInt8], _ name: String, _ rewritten: ([UInt8]) -> [UInt8]?) throws {
        guard let written = rewritten(bytes) else { return }
        try require(rewritten(written) == written, "\(name) that was read and written is the same")
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let name: [UInt8] = [1, 0x61, 3, 0x6F, 0x72, 0x67, 0]
        let query = name + [0, 33, 0, 1]
        let record: [UInt8] = [0xC0, 12, 0, 33, 0, 1, 0, 0, 0, 9, 0, 10, 0, 1, 0, 2, 9, 0x4B, 1, 0x62, 0xC0, 14]
        let dns: [UInt8] = [0, 1, 0x81, 0x80, 0, 1, 0, 2, 0, 0, 0, 0] + query + record + record
        let configuration = Configuration(
            voters: [MemberID(1), MemberID(2)], addresses: [.init(member: MemberID(1), peerURLs: ["http://a:1"])]
        ).encoded
        let account = [UInt8](repeating: 1, count: 16) + [2, 1, 2] + configuration
        let origin = Array("HFORIGIN".utf8) + [0, 0, 0, 1] + [UInt8](repeating: 1, count: 16) + [1] + configuration
        let texts = [
            "holdfast cluster state 1\nmembers 3\nclient-port 12379\npeer-port 12380\nsupervisor 5 6\nm1 7 8\nend\n",
            "kill m2\n", "refused there is no m9\n",
        ]
        let number: [UInt8] = [2, 33, 0] + [UInt8](repeating: 0x81, count: 32)
        let signature: [UInt8] = [0x30, 70] + number + number
        let page = Array("HTTP/1.0 200 OK\r\nServer: a\r\n\r\nbody".utf8)
        // google.rpc.Status with an ErrorInfo.
        let details: [UInt8] = [8, 5, 0x1A, 14, 10, 1, 0x75, 0x12, 9, 10, 3, 0x61, 0x62, 0x63, 0x1A, 2, 10, 0]
        let client: [[UInt8]] = [[6] + signature, [7] + page, [8] + details, [8] + Array("held/jobs=42".utf8)]
        return [[0] + dns, [1] + account, [2] + origin] + client
            + texts.enumerated().map { [UInt8($0.offset + 3)] + Array($0.element.utf8) }
    }
}
