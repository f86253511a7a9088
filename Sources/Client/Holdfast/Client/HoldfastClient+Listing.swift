package import EtcdAPI
package import HoldfastAPI
internal import Protobuf

extension HoldfastClient {
    /// Handles a listing that failed for lack of permission: reads the parts that the user may see from
    /// `holdfast.v1.Inspect`. Rethrows any other error.
    ///
    /// - Parameter page: returns the elements of a response, and where the list continues.
    package func readableParts<Response, Element>(
        after error: HoldfastError, _ method: Method<InspectRequest, Response>, beginningWith start: [UInt8] = [],
        _ page: (Response) -> ([Element], next: [UInt8])
    ) async throws(HoldfastError) -> [Element] {
        guard error.denied != nil else { throw error }
        var (request, elements) = (InspectRequest(), [Element]())
        (request.name, request.linearizable, request.flat) = (start, true, true)
        repeat {
            do throws(HoldfastError) {
                let (found, next) = page(try await read(method, request))
                elements += found
                request.from = next
            } catch let other {
                throw other.code == .unsupported ? error : other
            }
        } while !request.from.isEmpty
        return elements
    }

    /// The keys with a prefix, without those that the user may not read.
    func readableKeys(beginningWith start: [UInt8]) async throws(HoldfastError) -> Read<[KeyValue]> {
        do throws(HoldfastError) {
            return try await list(.prefix(Key(start)))
        } catch {
            let keys = try await readableParts(after: error, .inspectKeys, beginningWith: start) {
                ($0.entries.map(\.key), $0.next)
            }
            var (found, revision) = ([KeyValue](), Revision(0))
            for key in keys {
                let read = try await get(Key(key))
                if let position = read.content { found.append(position) }
                revision = read.revision
            }
            return Read(found, at: revision)
        }
    }
}
