internal import Fuzzing
internal import Glibc
internal import LinuxSystem

/// Runs libFuzzer. Only the build of `Tests/System/run.py fuzz` links it, so its entry point is looked up at run time.
enum LibFuzzer {
    private typealias Arguments = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>
    private typealias Driver =
        @convention(c) (
            UnsafeMutablePointer<Int32>, UnsafeMutablePointer<Arguments?>,
            @convention(c) (UnsafePointer<UInt8>?, Int) -> Int32
        ) -> Int32

    /// Passes the target's name to the process that runs the library. libFuzzer also restarts this program itself, to minimise and to merge inputs.
    private static let variable = "HOLDFAST_FUZZ_TARGET"

    nonisolated(unsafe) private static var target: FuzzTarget?

    private static var driver: Driver? {
        dlsym(nil, "LLVMFuzzerRunDriver").map { unsafeBitCast($0, to: Driver.self) }
    }

    static var isThere: Bool { driver != nil }

    /// The target for which ``begin(_:_:_:)`` started this process.
    static var orderedTarget: FuzzTarget? { getenv(variable).flatMap { FuzzTarget.named(String(cString: $0)) } }

    /// Prepares directories and flags, and restarts this program with the environment that libFuzzer needs.
    static func begin(_ target: FuzzTarget, _ flags: [String], _ folders: [String]) throws(FuzzError) -> Never {
        do throws(SystemError) {
            let corpus = ".build/fuzz-corpus/\(target.name)"
            if folders.isEmpty { try writeSeeds(of: target, in: corpus) }
            _ = try Directory.create(".build/fuzz-findings")
            var words: [String] = []
            if !target.dictionary.isEmpty {
                let dictionary = ".build/fuzz-findings/\(target.name).dictionary"
                try write(Array(text(of: target.dictionary).utf8), to: dictionary)
                words = ["-dict=\(dictionary)"]
            }
            setenv(variable, target.name, 1)
            // Swift's own backtracer would start on each finding, and hangs with AddressSanitizer.
            setenv("SWIFT_BACKTRACE", "enable=no", 1)
            setenv("ASAN_OPTIONS", "quarantine_size_mb=16", 0)
            let defaults = [
                "-max_len=\(target.inputBytesMax)", "-timeout=10", "-rss_limit_mb=1024",
                "-malloc_limit_mb=\(target.allocationMebibytesMax)", "-print_final_stats=1",
                // Looking up the names of functions takes longer than running them.
                "-print_funcs=0",
                // Swift stores flags in spare bits of some references, which LeakSanitizer reports as leaks.
                "-detect_leaks=0",
                "-artifact_prefix=.build/fuzz-findings/\(target.name)-",
            ]
            let program = realpath("/proc/self/exe", nil).map { String(cString: $0) } ?? "/proc/self/exe"
            try ThisProcess.become(program, defaults + words + flags + (folders.isEmpty ? [corpus] : folders))
        } catch {
            throw FuzzError("\(error)")
        }
    }

    /// Runs the library with this process's arguments.
    static func run(_ target: FuzzTarget) -> Int32 {
        guard let driver else { return 2 }
        self.target = target
        var count = CommandLine.argc
        var arguments: Arguments? = CommandLine.unsafeArgv
        return driver(&count, &arguments) { start, count in
            LibFuzzer.runOne(Array(UnsafeBufferPointer(start: start, count: count)))
            return 0
        }
    }

    private static func runOne(_ input: [UInt8]) {
        do {
            try target?.run(input)
        } catch {
            Terminal.write("fuzz: property violated: \(error)\n", to: .error)
            abort()
        }
    }

    private static func writeSeeds(of target: FuzzTarget, in folder: String) throws(SystemError) {
        _ = try Directory.create(folder)
        for (index, seed) in target.seeds.enumerated() { try write(seed, to: "\(folder)/seed-\(index)") }
    }

    private static func write(_ bytes: [UInt8], to path: String) throws(SystemError) {
        let file = try File.open(path, .create)
        try file.truncate(to: 0)
        try file.write(bytes, at: 0)
    }

    /// The words in the format of libFuzzer's dictionaries.
    private static func text(of words: [String]) -> String {
        words.map { word in
            let letters = word.utf8.map { byte in
                let isPlain = (0x20...0x7E).contains(byte) && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
                return isPlain
                    ? String(Character(Unicode.Scalar(byte))) : "\\x" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
            }
            return "\"\(letters.joined())\"\n"
        }.joined()
    }
}
