internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Takes numbers from sequences, some of which begin late. No history may repeat a number of another.
package final class SequenceWorkload: Workload {
    package static let survivesRecovery = true
    private let host: WorkloadHost
    private let taken = Guarded<[String: Set<UInt64>]>([:])

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(1)) {
            var request = AllocateRequest()
            (request.sequence, request.count) = ("orders-\(worker.draw(below: 1 + Int(host.now / .seconds(10))))", 1)
            let number = (try await worker.client.changeWithoutID(.uniqueAllocate, request) as AllocateResponse).first
            if !taken.change({ $0[request.sequence, default: []].insert(UInt64(number)).inserted }) {
                host.violate(.once, "sequence \(request.sequence) gave \(number) twice")
            }
            host.log("allocated \(number)")
        }
    }
}
