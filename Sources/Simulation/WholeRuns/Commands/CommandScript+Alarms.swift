internal import EtcdAPI
internal import Holdfast
internal import Workloads

extension CommandScript {
    /// Raises an alarm and clears it. The alarm is for an ID that no member has, like that of a migration, so it blocks
    /// nothing.
    func disarm() async throws {
        guard workload.isDisarming.change({ !exchange(&$0, with: true) }) else { throw earlyEnd }
        defer { workload.isDisarming.change { $0 = false } }
        let id = UInt64(1 + worker.draw(below: InspectionWorkload.operatorAlarmsMax))
        func send(_ action: AlarmRequest.AlarmAction) async throws {
            _ = try await worker.client.change(.alarm, AlarmRequest(action: action, memberID: id, alarm: .corrupt))
        }
        try await send(.activate)
        try await run(CommandLineCall(["alarm", "disarm"], changesData: true) { _ in [.failed] })
        try await expect(["alarm", "list"], line: "memberID:\(id) alarm:CORRUPT ")
        // Alarms with other IDs are real, and must not be cleared.
        let ids = 1...UInt64(InspectionWorkload.operatorAlarmsMax)
        guard try await worker.client.alarms().allSatisfy({ $0.kind == .corrupt && ids.contains($0.member.number) })
        else {
            try await send(.deactivate)
            throw earlyEnd
        }
        try await change(["alarm", "disarm", "--force"])
        try await expect(["alarm", "list"], line: "memberID:\(id) alarm:CORRUPT ", isPrinted: false)
    }
}
