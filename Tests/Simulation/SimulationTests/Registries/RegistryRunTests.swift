import SizeTestKit
import Testing

@testable import Simulation

/// Runs with clients that use registries.
@Suite struct RegistryRunTests {
    @Test(
        "each registry is used in some runs, and checked",
        arguments: sized([.locks], long: RegistryWorkloadOptions.Kind.allCases))
    func used(_ kind: RegistryWorkloadOptions.Kind) {
        let options = RunOptions.short(seed: Self.seed(of: kind), milliseconds: 11_000)
        let report = Run.execute(options)
        #expect(report.violations == [], "\(options.shortCommand)")
        #expect(report.counters[.registryRequests] > 50)
        let done: [Counter] =
            switch kind {
            case .locks: [.writtenUnderFences]
            case .claims: [.valuesClaimed]
            case .topics: [.messagesPublished, .messagesDelivered]
            case .partitions: [.partitionsGranted]
            case .transfers: [.transfersDone]
            }
        for counter in done { #expect(report.counters[counter] > 10, "\(counter.name)") }
    }

    /// Returns the first run with light faults in which several clients use this registry and no other.
    private static func seed(of kind: RegistryWorkloadOptions.Kind) -> UInt64 {
        (0...5_000 as ClosedRange<UInt64>).first { seed in
            let users = RunOptions(seed: seed, profile: .light).registries.users
            // Transfers exist only together with other workloads.
            return kind == .transfers
                ? users.contains(kind) : users.count > 2 && users.allSatisfy { $0 == kind }
        } ?? 0
    }
}
