/// The exact damage to a data directory.
public enum FileDamage: Hashable, Sendable, CustomStringConvertible {
    case flipped(file: String, offset: Int, bit: UInt8)
    case cut(file: String, to: Int, from: Int)
    case removed(file: String)
    case zeroed(file: String, offset: Int, count: Int)
    /// The file was replaced with an earlier copy.
    case aged(file: String)
    /// All files were removed; the value is their number.
    case emptied(names: Int)

    /// The last sector of a segment is a separate record, which contains nothing that the next segment does not contain.
    private static let sectorBytes = 512

    /// Chooses the damage of a round for a file with these bytes; returns nil if the file contains no data.
    ///
    /// - Parameters:
    ///   - bytes: the whole file; ignored if the damage does not depend on it.
    ///   - contents: the contents of the directory.
    public init?(_ round: DamagePlan.Round, file: String, bytes: [UInt8], contents: DirectoryContents) {
        let removes = round.choice >> 32 & 1 == 1
        switch round.kind {
        case .wipe: self = .emptied(names: contents.names.count)
        case .missing: self = .removed(file: file)
        case .tail where removes: self = .removed(file: file)
        case .flip, .truncate, .tail:
            let spared = round.kind == .tail ? 0 : contents.coveredThousandths
            guard let place = Self.place(in: bytes, sparing: spared, choice: round.choice) else { return nil }
            if round.kind == .flip {
                self = .flipped(file: file, offset: place, bit: UInt8(round.choice >> 40 & 7))
            } else {
                self = .cut(file: file, to: place, from: bytes.count)
            }
        }
    }

    /// Returns the position of a byte in the middle half of the written data. Skips padding, which is zeros, because damaging it has no effect.
    ///
    /// In a last segment the position may be after the end of the log, in data from an earlier use of the file. Truncating the file there still
    /// removes data.
    ///
    /// - Parameter spared: thousandths at the start of the file that must not be damaged.
    static func place(in bytes: [UInt8], sparing spared: Int, choice: UInt64) -> Int? {
        let body = bytes.dropLast(sectorBytes)
        guard let last = body.lastIndex(where: { $0 != 0 }), last >= 4 else { return nil }
        let first = last * spared / 1_000
        let middle = first + (last - first) / 4..<first + (last - first) * 3 / 4
        guard !middle.isEmpty else { return nil }
        let start = middle.lowerBound + Int(choice % UInt64(middle.count))
        return body[start...].firstIndex { $0 != 0 }
    }

    /// The file that the member must report; nil if all files are affected.
    public var file: String? {
        switch self {
        case .flipped(let file, _, _), .cut(let file, _, _), .removed(let file), .zeroed(let file, _, _),
            .aged(let file):
            file
        case .emptied: nil
        }
    }

    /// Whether a position that a member reports matches this damage. A member reports the start of the first unreadable record.
    func lies(at place: MemberLogSummary.Place) -> Bool {
        switch self {
        case .flipped(let file, let offset, _), .cut(let file, let offset, _), .zeroed(let file, let offset, _):
            place.file == file && place.offset <= offset
        case .removed(let file): place.file == file && place.offset == 0
        case .aged(let file): place.file == file
        case .emptied: false
        }
    }

    public var description: String {
        switch self {
        case .flipped(let file, let offset, let bit): "bit \(bit) of byte \(offset) of \(file) flipped"
        case .cut(let file, let to, let from): "\(file) truncated from \(from) to \(to) bytes"
        case .removed(let file): "\(file) removed"
        case .zeroed(let file, let offset, let count):
            "\(count) bytes of \(file) from byte \(offset) on overwritten with zeros"
        case .aged(let file): "\(file) replaced by an earlier copy"
        case .emptied(let names): "all \(names) files of the directory removed"
        }
    }
}
