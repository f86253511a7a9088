internal import EtcdAPI
internal import Holdfast
internal import Workloads

extension CommandScript {
    /// The alarm is for an ID that no member has, like that of a move. So it stops nothing here.
    func disarm() async throws {
        let id = UInt64(1 + worker.draw(below: InspectionWorkload.operatorAlarmsMax))
        func send(_ action: AlarmRequest.AlarmAction) async throws {
            _ = try await worker.client.change(.alarm, AlarmRequest(action: action, memberID: id, alarm: .corrupt))
        }
        try await send(.activate)
        try await run(CommandLineCall(["alarm", "disarm"], changesData: true) { _ in [.failed] })
        try await expect(["alarm", "list"], line: "memberID:\(id) alarm:CORRUPT ")
        try await send(.deactivate)
    }
}
