internal import CommandCore
internal import Glibc
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// The files to which the programs of `partition join` write their loads, in a temporary directory.
final class LoadFiles: Sendable {
    /// A line with a number is the load of the partition. A line with a number and a key is that of the key.
    struct Report: Equatable {
        var load = 0.0
        var keys: [Key: Double] = [:]

        /// Nil if a line does not begin with a number that can be a load.
        init?(_ bytes: [UInt8]) {
            func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }
            let text = FileText.unmarked(bytes[...])
            for line in text.split(whereSeparator: { $0 == 0x0A || $0 == 0x0D }) where !line.allSatisfy(isBlank) {
                let digits = line.drop(while: isBlank).prefix { !isBlank($0) }
                guard let number = Double(String(decoding: digits, as: UTF8.self)), number >= 0, number.isFinite else {
                    return nil
                }
                let key = line[digits.endIndex...].drop(while: isBlank)
                if key.isEmpty { load = number } else { keys[Key(Array(key)), default: 0] += number }
            }
            load = max(load, keys.values.reduce(0, +))
        }
    }

    private static let bytesMax = 1 << 20

    private let directory: String
    private let context: CommandContext
    /// By the names of their files.
    private let partitions = Mutex<[String: Partition]>([:])

    init(_ context: CommandContext) throws(CommandError) {
        let parent = context.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 }
        let made = [parent, "/tmp", "/dev/shm"].lazy.compactMap { parent -> String? in
            guard var template = parent.map({ Array("\($0)/holdfast-load-XXXXXX".utf8CString) }) else { return nil }
            return template.withUnsafeMutableBufferPointer {
                $0.baseAddress.flatMap { mkdtemp($0) }.map { String(cString: $0) }
            }
        }.first { _ in true }
        guard let made else { throw CommandError("cannot create a temporary directory in \(parent ?? "/tmp")") }
        (directory, self.context) = (made, context)
    }

    func remove() { rmdir(directory) }

    private static func name(of partition: Partition) -> String { "\(partition.number)-\(partition.token.number)" }

    /// Makes ``report()`` follow the file of the partition, and returns its path.
    func add(_ partition: Partition) -> String {
        let name = Self.name(of: partition)
        partitions.withLock { $0[name] = partition }
        return "\(directory)/\(name)"
    }

    func remove(_ partition: Partition) {
        let name = Self.name(of: partition)
        partitions.withLock { $0[name] = nil }
        unlink("\(directory)/\(name)")
    }

    /// Reports what the files contain, until the task is cancelled.
    func report() async {
        var files: [String: (bytes: [UInt8], hasWarned: Bool)] = [:]
        while (try? await HoldfastClock().sleep(for: .milliseconds(500))) != nil {
            let partitions = partitions.withLock { $0 }
            files = files.filter { partitions[$0.key] != nil }
            for item in (try? Directory.open(directory).items()) ?? [] {
                let path = "\(directory)/\(item.name)"
                var status = stat()
                // Reading a pipe would block. An empty file is being written.
                guard let partition = partitions[item.name], stat(path, &status) == 0,
                    status.st_mode & S_IFMT == S_IFREG, status.st_size > 0
                else { continue }
                let (bytes, last) = (try? File.contents(of: path, bytesMax: Self.bytesMax), files[item.name])
                guard bytes?.isEmpty != true, bytes != last?.bytes ?? [] else { continue }
                let report = bytes.flatMap(Report.init)
                files[item.name] = (bytes ?? [], report == nil || last?.hasWarned == true)
                if let report {
                    partition.report(load: report.load, keys: report.keys)
                } else if last?.hasWarned != true {
                    context.note(
                        "partition \(partition.number): HOLDFAST_LOAD_FILE is ignored. It can have 1 MiB, and each line must begin with a number such as 12.5"
                    )
                }
            }
        }
    }
}
