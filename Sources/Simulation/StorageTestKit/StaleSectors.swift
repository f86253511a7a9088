/// Older contents of sectors. A disk shows them after a write that was acknowledged but not done, and in blocks that belonged to another
/// file before.
///
/// A ring buffer: new contents replace the oldest.
struct StaleSectors: Sendable {
    static let capacity = 128
    /// Maximum number of sectors that are recorded from a removed file.
    static let perRemovedFileMax = 16
    /// The file number of sectors that no longer belong to a file.
    static let removed = 0

    struct Place: Hashable, Sendable {
        /// ``DiskFile/number``.
        var file: Int
        var sector: Int
    }

    /// The place of each slot's contents in `bytes`.
    private(set) var places: [Place] = []
    private var bytes: [UInt8] = []
    private var oldest = 0

    /// Records the contents of a place: up to one sector, padded with zeros.
    mutating func remember(_ place: Place, _ contents: UnsafeRawBufferPointer) {
        if bytes.isEmpty {
            bytes = [UInt8](repeating: 0, count: Self.capacity * SimulatedDisk.sectorBytes)
            places.reserveCapacity(Self.capacity)
        }
        let slot: Int
        if places.count < Self.capacity {
            slot = places.count
            places.append(place)
        } else {
            slot = oldest
            places[slot] = place
            oldest = (oldest + 1) % Self.capacity
        }
        bytes.withUnsafeMutableBytes { all in
            let start = slot * SimulatedDisk.sectorBytes
            let target = UnsafeMutableRawBufferPointer(rebasing: all[start..<start + SimulatedDisk.sectorBytes])
            target.copyMemory(from: contents)
            if contents.count < target.count { target[contents.count...].initializeMemory(repeating: 0) }
        }
    }

    func contents(_ slot: Int) -> ArraySlice<UInt8> {
        bytes[slot * SimulatedDisk.sectorBytes..<(slot + 1) * SimulatedDisk.sectorBytes]
    }

    /// The slot with the newest contents of a place.
    func newest(of place: Place) -> Int? {
        var slot = places.count
        while slot > 0 {
            slot -= 1
            let position = (oldest + slot) % places.count
            if places[position] == place { return position }
        }
        return nil
    }
}

extension Slice where Base == UnsafeMutableRawBufferPointer {
    fileprivate func initializeMemory(repeating byte: UInt8) {
        UnsafeMutableRawBufferPointer(rebasing: self).initializeMemory(as: UInt8.self, repeating: byte)
    }
}
