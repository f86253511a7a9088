import Testing

@testable import LinuxSystem

@Suite struct ProgramEnvironmentTests {
    @Test("the environment is read as the kernel gives it")
    func environment() {
        let bytes = Array("A=1\0B=\0=nothing\0C\0D=x=y\0A=2".utf8)
        #expect(ProgramEnvironment.parse(bytes) == ["A": "1", "B": "", "D": "x=y"])
        #expect(ProgramEnvironment.read()["PATH"] != nil)
    }
}
