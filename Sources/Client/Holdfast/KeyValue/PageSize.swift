internal import Bytes
internal import HoldfastAPI

/// How many keys to read at once. Neither Holdfast nor etcd limits a page by bytes, so the size adapts to the values
/// that were read.
package struct PageSize: Sendable {
    private var keys: Int
    private let keysMax: Int
    private let bytes: Int

    /// - Parameter bytes: the size that pages should have; nil to read `keysMax` keys whenever the server can send them.
    package init(keys: Int? = nil, keysMax: Int, bytes: Int? = nil) {
        (self.keys, self.keysMax, self.bytes) = (keys ?? keysMax, keysMax, bytes ?? .max)
    }

    /// Reads the first keys of the range. A page that is too large for the member or for this client is read again with fewer.
    ///
    /// - Returns: `rest` is nil after the last page.
    package mutating func page(of range: KeyRange, at revision: Revision? = nil, from client: HoldfastClient)
        async throws(HoldfastError) -> (page: Read<[KeyValue]>, rest: KeyRange?)
    {
        while true {
            do throws(HoldfastError) {
                var page = try await client.list(range, limit: keys, at: revision)
                // No range begins directly after the empty key.
                if keys == 1, page.content.last?.key.bytes.isEmpty == true {
                    page = try await client.list(range, limit: 2, at: revision)
                    return (page, page.content.dropFirst().last.map { range.after($0.key) })
                }
                guard page.content.count == keys, let last = page.content.last else { return (page, nil) }
                let read = page.content.reduce(0) { $0 + $1.key.bytes.count + $1.value.bytes.count }
                keys = max(1, min(bytes / max(read / keys, 1), keys > keysMax / 4 ? keysMax : keys * 4))
                invariant(keys <= max(1, keysMax), "a page has at most the keys that were asked for")
                let rest = range.after(last.key)
                invariant(last.key.bytes.isEmpty || !rest.contains(last.key), "no key is on two pages")
                return (page, rest)
            } catch {
                guard error.code == .resourceExhausted, keys > 1 else { throw error }
                keys = max(1, keys / 8)
            }
        }
    }
}

extension HoldfastClient {
    private static let listingsMax = 5

    /// All keys of the range at one revision, in pages if they are too large for one response.
    func listInAnySize(_ range: KeyRange) async throws(HoldfastError) -> Read<[KeyValue]> {
        try await listWithReader(range).keys
    }

    /// Lists all keys of the range, and also returns a client with the cursor of that read.
    func listWithReader(_ range: KeyRange) async throws(HoldfastError) -> (
        keys: Read<[KeyValue]>, source: HoldfastClient
    ) {
        var attempt = 1
        while true {
            let source = withReader
            do throws(HoldfastError) {
                return (attempt == 1 ? try await source.list(range) : try await source.listInPages(range), source)
            } catch {
                let isOfSize = !error.isPassing || error.errorClass == .noMemory
                let isTooLarge = attempt == 1 && error.code == .resourceExhausted && isOfSize
                let isGone = error.code == .compacted || (error.isOfOtherHistory && reader == nil)
                guard isTooLarge || (isGone && attempt < Self.listingsMax) else { throw error }
                attempt += 1
            }
        }
    }

    private func listInPages(_ range: KeyRange) async throws(HoldfastError) -> Read<[KeyValue]> {
        var size = PageSize(keys: 4, keysMax: 4_096, bytes: 4 << 20)
        var (all, rest) = try await size.page(of: range, from: self)
        while let range = rest {
            let next = try await size.page(of: range, at: all.revision, from: self)
            all.content += next.page.content
            rest = next.rest
        }
        return all
    }
}
