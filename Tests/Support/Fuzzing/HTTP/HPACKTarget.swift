internal import Bytes
internal import HPACK

/// HTTP/2 header blocks, each with a two-byte length before it, decoded with one dynamic table.
enum HPACKTarget {
    static let target = FuzzTarget("hpack", "header blocks of HTTP/2", seeds: seeds, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        var decoder = HeaderDecoder()
        var encoder = HeaderEncoder()
        var mirror = HeaderDecoder()
        for block in blocks(in: input) {
            var list = HeaderList()
            do throws(HeaderDecodingError) {
                try decode(block, &decoder, into: &list)
            } catch {
                return
            }
            try require(list.accountedBytes <= decoder.listBytesMax, "a decoded list is not larger than allowed")
            try require(list.count <= decoder.fieldsMax, "a decoded list has not more fields than allowed")
            try require(decoder.tableBytes <= 4_096, "the dynamic table is not larger than announced")
            var written: [UInt8] = []
            encoder.encode(list, into: &written)
            var again = HeaderList()
            do throws(HeaderDecodingError) {
                try decode(written, &mirror, into: &again)
            } catch {
                throw BrokenProperty("a list that was decoded and encoded is rejected: \(error)")
            }
            try require(again == list, "a list that was decoded and encoded is the same")
            try require(encoder.tableBytes == mirror.tableBytes, "both ends have the same dynamic table")
        }
    }

    private static func decode(
        _ block: [UInt8], _ decoder: inout HeaderDecoder, into list: inout HeaderList
    ) throws(HeaderDecodingError) {
        try block.withUnsafeBufferPointer { (bytes) throws(HeaderDecodingError) in
            try decoder.decode(UnsafeRawBufferPointer(bytes), into: &list)
        }
    }

    private static func blocks(in input: [UInt8]) -> [[UInt8]] {
        input.withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            var blocks: [[UInt8]] = []
            while let length = cursor.readBigEndian(UInt16.self) {
                blocks.append(cursor.readBytes(min(Int(length), cursor.count)) ?? [])
            }
            return blocks
        }
    }

    private static func joined(_ blocks: [[UInt8]]) -> [UInt8] {
        blocks.flatMap { [UInt8($0.count >> 8), UInt8($0.count & 0xFF)] + $0 }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        var encoder = HeaderEncoder()
        let conversation = HTTP2Seeds.requests.map { list in
            var block: [UInt8] = []
            encoder.encode(list, into: &block)
            return block
        }
        // RFC 7541, C.4 and C.5: with Huffman codes, and with evictions.
        let example: [[UInt8]] = [
            [0x82, 0x86, 0x84, 0x41, 0x8C, 0xF1, 0xE3, 0xC2, 0xE5, 0xF2, 0x3A, 0x6B, 0xA0, 0xAB, 0x90, 0xF4, 0xFF],
            [0x82, 0x86, 0x84, 0xBE, 0x58, 0x86, 0xA8, 0xEB, 0x10, 0x64, 0x9C, 0xBF],
        ]
        // A reduced table size, a never-indexed field, and an empty name in Huffman code.
        let rare: [[UInt8]] = [
            [0x20, 0x3F, 0x21, 0x82], [0x10, 0x01, 0x61, 0x01, 0x62], [0x40, 0x80, 0x80], [0x00, 0x01, 0x61, 0x00],
        ]
        return conversation.map { joined([$0]) } + [joined(conversation), joined(example), joined(rare)]
    }
}
