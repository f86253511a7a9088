internal import Fuzzing
internal import Glibc
internal import LinuxSystem

/// Runs inputs that ``InputMutator`` generates. If an input causes a trap, it is saved to a file before the process ends.
enum MutationRun {
    struct Options: Hashable {
        var runs = 2_000
        var seed: UInt64 = 1
    }

    static func run(_ targets: [FuzzTarget], _ options: Options) -> Int32 {
        var failures: Int32 = 0
        for target in targets {
            LastInput.begin(target)
            var mutator = InputMutator(target, seed: options.seed)
            var failure: (any Error)?
            for _ in 0..<options.runs where failure == nil {
                let input = mutator.next()
                LastInput.keep(input)
                do { try target.run(input) } catch { failure = error }
            }
            if let failure {
                failures += 1
                LastInput.write()
                Terminal.write("\(target.name): property violated: \(failure); input: \(LastInput.path)\n", to: .output)
            } else {
                Terminal.write("\(target.name): pass, \(options.runs) runs\n", to: .output)
            }
        }
        return min(failures, 1)
    }
}

/// The input of the current run. The signal handler writes it to a file after a trap, so it is stored where reading it needs no allocation.
enum LastInput {
    nonisolated(unsafe) private static var memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    nonisolated(unsafe) private static var count = 0
    nonisolated(unsafe) private static var name: UnsafeMutablePointer<CChar>?

    static var path: String { name.map { String(cString: $0) } ?? "" }

    static func begin(_ target: FuzzTarget) {
        _ = try? Directory.create(".build/fuzz-findings")
        memory.deallocate()
        memory = .allocate(byteCount: max(1, target.inputBytesMax), alignment: 1)
        free(name)
        name = strdup(".build/fuzz-findings/\(target.name)-trap")
        for signal in [SIGILL, SIGTRAP, SIGABRT, SIGSEGV, SIGBUS] {
            var action = sigaction()
            action.__sigaction_handler.sa_handler = { signal in
                LastInput.write()
                // SA_RESETHAND restored the default action, so this ends the process.
                raise(signal)
            }
            action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND))
            sigaction(signal, &action, nil)
        }
    }

    static func keep(_ input: [UInt8]) {
        count = min(input.count, memory.count)
        memory.copyBytes(from: input.prefix(count))
    }

    static func write() {
        guard let name else { return }
        let file = open(name, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        guard file >= 0 else { return }
        _ = Glibc.write(file, memory.baseAddress, count)
        close(file)
    }
}
