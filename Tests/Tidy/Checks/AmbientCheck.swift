/// Cores may use only clocks and random number generators that are passed to them.
/// What runs in a whole simulation may use only those that the simulation replaces: `Clocks`, `HoldfastClock` and `SystemRandom`.
enum AmbientCheck {
    private static let ambient = [
        "ContinuousClock", "SuspendingClock", "SystemRandomNumberGenerator", "Task {", "Task.detached", ".shuffled()",
        ".randomElement()", ".random()", "Task.sleep", "DispatchQueue",
    ]
    private static let simulated = ModuleLayers.services.union([
        "Holdfast", "ClientEngine", "ClientCore", "Server", "MemberSetup", "MemberDisk", "Reactor", "PeerTransport",
        "BackupArchive", "Mirroring",
        "LiveMigration", "ChildPrograms", "Workloads", "Age",
    ])
    /// The one place that waits in real time.
    private static let clock = "Sources/Client/ClientEngine/Configuration/HoldfastClock.swift"

    /// A child task is fine, and so is a type with the name `Task`.
    private static func uses(_ word: String, in line: Substring) -> Bool {
        line.contains(word) && !["add", "enum ", "struct "].contains { line.contains($0 + word) }
    }

    static func violations(in repository: Repository) -> [String] {
        repository.sources.flatMap { file in
            guard let module = file.module, ModuleLayers.cores.contains(module) || simulated.contains(module),
                file.path != clock
            else { return [String]() }
            guard (ambient + [".random(in:"]).contains(where: file.code.holds) else { return [] }
            return file.codeLines.enumerated().flatMap { number, line in
                ambient.filter { uses($0, in: line) }
                    .map { "\(file.path):\(number + 1) reaches for \($0)" }
                    + (line.contains(".random(in:") && !line.contains("using:")
                        ? ["\(file.path):\(number + 1) draws without a generator"] : [])
            }
        }
    }
}
