import LinuxSystem
import TestKit
import Testing
import TimeTestKit

@testable import Server
@testable import MemberSetup
@testable import ServerConfiguration

@Suite("Service managers", .ownThread, .ownTime(.seconds(600))) struct ServiceManagerTests {
    @Test("the variables specify where the manager listens, and whether this process has a watchdog")
    func variables() {
        expectNil(ServiceManager([:], pid: 7))
        expectNil(ServiceManager(["NOTIFY_SOCKET": "vsock:2:1"], pid: 7))
        let socket = ["NOTIFY_SOCKET": "@x"]
        expectNil(ServiceManager(socket, pid: 7)?.watchdogMicroseconds)
        for (owner, interval, microseconds) in [
            ("7", "20000", 20_000), ("", "20000", 20_000), ("8", "20000", nil), ("7", "0", nil), ("7", "x", nil),
        ] as [(String, String, Int64?)] {
            let variables = socket.merging(["WATCHDOG_PID": owner, "WATCHDOG_USEC": interval]) { $1 }
            expectEqual(ServiceManager(variables, pid: 7)?.watchdogMicroseconds, microseconds)
        }
    }

    @Test(
        "a waiting member extends its timeout when the reason changes and every ten seconds; it is ready and stops once"
    )
    func report() {
        var report = ServiceReport()
        expectEqual(report.check(obstacle: "a"), "STATUS=a\nEXTEND_TIMEOUT_USEC=30000000")
        for _ in 1..<ServiceReport.checksPerRequest { expectNil(report.check(obstacle: "a")) }
        expectEqual(report.check(obstacle: "a"), "STATUS=a\nEXTEND_TIMEOUT_USEC=30000000")
        expectEqual(report.check(obstacle: "b")?.hasPrefix("STATUS=b\n"), true)
        expectEqual(report.check(obstacle: nil), "READY=1\nSTATUS=serving clients")
        expectNil(report.check(obstacle: "a"))
        expectEqual(report.stop()?.hasPrefix("STOPPING=1\n"), true)
        expectTrue(report.stop() == nil && report.check(obstacle: nil) == nil)
    }

    @Test("a member sends ready, watchdog and stopping notifications to its manager", arguments: [false, true])
    func member(isAbstract: Bool) throws {
        try ServedMember.withDirectory { path in
            _ = try Directory.create(path)
            let name = isAbstract ? "@\(path)/notify" : "\(path)/notify"
            let receiver = try DatagramReceiver(name)
            let manager = try #require(
                ServiceManager(["NOTIFY_SOCKET": name, "WATCHDOG_USEC": "100000"], pid: ThisProcess.id))
            var settings = EmbeddedMember.settings(dataDirectory: "\(path)/m0")
            settings.serviceManager = manager
            let member = try EmbeddedMember(settings)
            try receiver.wait(for: "READY=1\nSTATUS=serving clients")
            try receiver.wait(for: "WATCHDOG=1")
            try receiver.wait(for: "WATCHDOG=1")
            member.stop()
            try receiver.wait(for: "STOPPING=1\nSTATUS=stopping")
            expectEqual(receiver.received.first, "STATUS=reading the log\nEXTEND_TIMEOUT_USEC=30000000")
        }
    }

    @Test("a manager that was unreachable gets the ready notification later, and watchdog notifications again")
    func unreachableManager() throws {
        try ServedMember.withDirectory { path in
            var settings = EmbeddedMember.settings(dataDirectory: "\(path)/m0")
            settings.serviceManager = ServiceManager(
                ["NOTIFY_SOCKET": "\(path)/notify", "WATCHDOG_USEC": "100000"], pid: ThisProcess.id)
            let member = try EmbeddedMember(settings)
            defer { member.stop() }
            let receiver = try DatagramReceiver("\(path)/notify")
            try receiver.wait(for: "READY=1\nSTATUS=serving clients")
            try receiver.wait(for: "WATCHDOG=1")
        }
    }

    @Test("only the newest unsent notification of each kind is kept")
    func unsentNotifications() {
        var notifications = ManagerNotifications()
        for state in ["STATUS=a", "WATCHDOG=1", "STATUS=b", "READY=1\nSTATUS=c", "WATCHDOG=1"] {
            notifications.add(state)
        }
        expectEqual(notifications.unsent, ["STATUS=b", "READY=1\nSTATUS=c", "WATCHDOG=1"])
    }

    @Test("the log has etcd's readiness message, for programs that wait for it")
    func log() throws {
        try ServedMember.with { member in
            let lines = [
                "published local member to cluster through raft", "enabled capabilities for version",
                "ready to serve client requests",
            ]
            expectTrue(waitUntil { lines.allSatisfy(member.log.contains) })
            for line in lines { expectEqual(member.log.ranges(of: line).count, 1, "\(line)") }
        }
    }

    @Test("a member without the others reports what it waits for")
    func waiting() throws {
        try ServedMember.withDirectory { path in
            _ = try Directory.create(path)
            let receiver = try DatagramReceiver("\(path)/notify")
            let manager = try #require(ServiceManager(["NOTIFY_SOCKET": "\(path)/notify"], pid: 1))
            var settings = ServedMember.settings("\(path)/m0", 2)
            settings.serviceManager = manager
            let member = try EmbeddedMember(settings)
            try receiver.wait(
                for: "STATUS=waiting for the other members of the cluster to start\nEXTEND_TIMEOUT_USEC=30000000")
            member.stop()
            try receiver.wait(for: "STOPPING=1\nSTATUS=stopping")
            expectTrue(!receiver.received.contains { $0.hasPrefix("READY") })
        }
    }
}
