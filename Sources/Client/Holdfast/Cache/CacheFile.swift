internal import Bytes
internal import EtcdAPI
internal import LinuxSystem
internal import Protobuf

/// The file of a ``KeyCache``. It is replaced as a whole, and only its owner may read it.
///
/// The format: "holdfast cache 1\n" · start and end of the range, length-prefixed · time of the last check (8 bytes) · a `RangeResponse` with the
/// revision and the keys · a `StableHash` of all that (8 bytes).
struct CacheFile: Sendable {
    private static let magic = Array("holdfast cache 1\n".utf8)
    private static let bytesMax = 2 << 30
    /// The file is saved this often even if no key has changed, so that its time of the last check stays recent.
    private static let idleSeconds = 60

    private let file: ReplacedFile
    /// Identifies the format and the range.
    private let head: [UInt8]
    /// Stored in the `count` of the response: 1 plus the length of the client's prefix, which the stored keys lack.
    /// Files of 0.2.0 have 0.
    private let prefixMark: Int64
    private let configuration: HoldfastClient.Configuration

    init(_ path: String, of range: KeyRange, prefix: String, _ configuration: HoldfastClient.Configuration) {
        prefixMark = Int64(prefix.utf8.count + 1)
        var head = Self.magic
        head.appendLengthPrefixed(range.start)
        head.appendLengthPrefixed(range.end)
        (file, self.head, self.configuration) = (ReplacedFile(path), head, configuration)
    }

    /// Nil if the file is missing, damaged, or for another range. Fails if it may be another kind of file, which ``save(_:)`` would replace.
    func load() throws(HoldfastError) -> KeyCache.Contents? {
        let bytes: [UInt8]?
        do throws(SystemError) { bytes = try File.contents(of: file.path, bytesMax: Self.bytesMax) } catch {
            guard error.errno == .noSuchFile else { throw unusable("\(error)") }
            return nil
        }
        guard let bytes else { throw unusable("it is larger than 2 GiB") }
        guard zip(bytes, Self.magic).allSatisfy(==) else { throw unusable("it is not the file of a cache") }
        guard bytes.starts(with: head), bytes.count >= head.count + 16 else {
            return ignore("it is not a cache of these keys")
        }
        let body = bytes.dropLast(8)
        guard Self.checksum(Array(body)) == Array(bytes.suffix(8)),
            let response = try? RangeResponse(decoding: Array(body.dropFirst(head.count + 8)), limits: .response)
        else { return ignore("it is damaged") }
        guard [0, prefixMark].contains(response.count) else { return ignore("it is of a client with another prefix") }
        return KeyCache.Contents(
            keys: Dictionary(response.kvs.map { (Key($0.key), KeyValue($0)) }) { _, last in last },
            revision: Revision(response.header?.revision ?? 0),
            checkedAt: body.dropFirst(head.count).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }, isFromFile: true)
    }

    private func unusable(_ reason: String) -> HoldfastError {
        HoldfastError(
            .failed, .notApplied, "cannot save the cache in \(file.path): \(reason). Delete it, or give another path")
    }

    private func ignore(_ reason: String) -> KeyCache.Contents? {
        configuration.log(.warning, "ignoring the file of a cache", ["file": file.path, "reason": reason])
        return nil
    }

    func save(_ contents: KeyCache.Contents) throws(HoldfastError) {
        guard !contents.isFromFile else { return }
        var (response, header) = (RangeResponse(), ResponseHeader())
        header.revision = contents.revision.number
        (response.header, response.count) = (header, prefixMark)
        response.kvs = contents.keys.values.map(\.message)
        var bytes = head
        bytes.appendBigEndian(contents.checkedAt)
        bytes += response.encoded()
        do {
            try file.replace(with: bytes + Self.checksum(bytes), in: Directory.open(file.folder), .ownerOnly)
        } catch {
            throw HoldfastError(.failed, .notApplied, "cannot save the cache in \(file.path): \(error)")
        }
    }

    func saveOrLog(_ contents: KeyCache.Contents) {
        do throws(HoldfastError) { try save(contents) } catch {
            configuration.log(.warning, "cannot save a cache", ["file": file.path, "reason": error.message])
        }
    }

    func keepSaving(_ cache: KeyCache) async throws {
        var (changes, idle) = (cache.current.changes, 0)
        while true {
            try await HoldfastClock().sleep(for: .seconds(1))
            let contents = cache.current
            idle += 1
            guard contents.changes != changes || idle >= Self.idleSeconds else { continue }
            (changes, idle) = (contents.changes, 0)
            saveOrLog(contents)
        }
    }

    private static func checksum(_ bytes: [UInt8]) -> [UInt8] {
        var (hash, encoded) = (StableHash(), [UInt8]())
        hash.add(bytes)
        encoded.appendBigEndian(hash.value)
        return encoded
    }
}
