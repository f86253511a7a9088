internal import EtcdAPI
package import Holdfast
package import HoldfastAPI
internal import Protobuf

/// Writes keys of a prefix that is audited and has a quota, through every API that can write.
package final class AuditWorkload: Workload {
    private static let prefix: Key = "audited/"
    package static let needsRoot = true
    private let host: WorkloadHost
    private let lastKey = Guarded(0)
    private let (written, notApplied) = (Guarded<[Key]>([]), Guarded<Set<Key>>([]))

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        var (range, quota) = (AuditedRange(), TenantQuota())
        (range.prefix, quota.prefix, quota.keys) = (
            Self.prefix.bytes, Self.prefix.bytes, [10, 1_000][host.choose(below: 2)]
        )
        quota.writesPerSecond = [0, 0, 3][host.choose(below: 3)]
        _ = try await client.change(.auditConfigure, range)
        _ = try await client.change(.quotasSet, quota)
    }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(700)) {
            guard worker.draw(below: 4) > 0 else {
                let all = try await worker.client.list(.prefix(Self.prefix), limit: 2).content
                for found in all { try await worker.client.delete(.key(found.key)) }
                return
            }
            let key = Key("\(Self.prefix)\(lastKey.next())")
            do throws(HoldfastError) {
                let key = try await write(key, worker)
                written.change { $0.append(key) }
                host.log("wrote \(key)")
            } catch {
                if error.outcome == .notApplied { notApplied.change { $0.insert(key) } }
                guard error.kind == .notFound else { throw error }
            }
        }
    }

    /// Returns the key that was written.
    private func write(_ key: Key, _ worker: Worker) async throws(HoldfastError) -> Key {
        let (client, value) = (worker.client, Value(String(repeating: ".", count: worker.draw(below: 20))))
        switch worker.draw(below: 5) {
        case 0: try await client.put(key, value)
        case 1: try await client.compareAndSet(key, expected: .missing, to: value)
        case 2: try await client.put(key, value, lease: try await client.grantLease(timeToLive: .seconds(2)).id)
        case 3:
            // The key of etcd's lock is the name, a slash and the lease.
            var request = EtcdAPI.LockRequest()
            (request.name, request.lease) = (key.bytes, try await client.grantLease(timeToLive: .seconds(2)).id.number)
            let response: LockResponse = try await client.change(.lock, request)
            return Key(response.key)
        default:
            var (request, transaction) = (AcquireRequest(), TxnRequest())
            transaction.success = [RequestOp(request: .put(PutRequest(key: key.bytes, value: value.bytes)))]
            (request.name, request.transaction) = ("\(key)", transaction.encoded())
            request.lease = try await client.grantLease(timeToLive: .seconds(2)).id.number
            _ = try await client.changeWithoutID(.locksAcquire, request)
        }
        return key
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (written, before) = (written.value, try await client.list(.prefix(Self.prefix)))
        let quotas: TenantQuotas = try await client.ask(.quotasList, PolicyListRequest())
        var request = ReadAuditRequest()
        (request.name, request.limit) = (Self.prefix.bytes, 1_000)
        let records = try await client.auditRecords(request)
        guard try await client.list(.prefix(Self.prefix)).content == before.content else {
            return (.goesOn, "the audited keys still change")
        }
        let puts = Dictionary(grouping: records.filter { $0.action == "create" }, by: { Key($0.key) })
        for key in written + before.content.map(\.key) where puts[key]?.count != 1 {
            host.violate(.audit, "the put of \(key) has \(puts[key]?.count ?? 0) records")
        }
        if let key = puts.keys.filter(notApplied.value.contains).map(\.description).min() {
            host.violate(.notApplied, "the put of \(key) was called not applied, and has a record")
        }
        let bytes = before.content.reduce(0) { $0 + $1.key.bytes.count + $1.value.bytes.count }
        guard let quota = quotas.quotas.first(where: { $0.prefix == Self.prefix.bytes }),
            quota.usedKeys == before.content.count, quota.usedBytes == bytes, quota.usedKeys <= quota.keys
        else { return (.quotaCount, "the quota does not count \(before.content.count) keys of \(bytes) bytes") }
        return nil
    }
}

extension HoldfastClient {
    /// The records of all pages.
    package func auditRecords(_ first: ReadAuditRequest) async throws -> [AuditEntry] {
        var request = first
        var records: [AuditEntry] = []
        repeat {
            let page: ReadAuditResponse = try await ask(.auditRead, request)
            records += page.entries
            request.before = page.next
        } while request.before != 0
        return records
    }
}
