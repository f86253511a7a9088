internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The history file in a run's directory.
enum HistoryFile {
    static let name = "history.txt"
    /// Larger than the history of the longest allowed run.
    private static let bytesMax = 4 << 30

    static func write(_ history: History, to path: String) throws(CommandError) {
        do {
            let file = try File.open(path, .createNew)
            var offset = 0
            try history.write { text in
                let bytes = Array(text.utf8)
                try file.write(bytes, at: offset)
                offset += bytes.count
            }
            try file.flush()
        } catch {
            throw CommandError("\(error)")
        }
    }

    static func read(_ path: String) throws(CommandError) -> History {
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try File.open(path, .read).readAll(bytesMax: bytesMax)
        } catch {
            throw CommandError("\(error)")
        }
        do throws(HistoryError) {
            return try History(String(decoding: bytes, as: UTF8.self))
        } catch {
            throw CommandError("\(path), \(error)")
        }
    }
}
