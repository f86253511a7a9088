internal import Determinism
internal import Storage
internal import StorageTestKit

/// A directory of a simulated machine. Its files are a ``SimulatedDisk``. The names of directories are durable at once.
final class Folder {
    var disk = SimulatedDisk()
    var children: [String: Folder] = [:]
    /// The open files, whose names are updated by renames.
    var openFiles: [OpenFile] = []

    /// The size of a disk that no fault has filled.
    static let capacityBytes = 1 << 30

    /// Returns whether a write was torn.
    func crash(_ mode: DiskCrash, using random: inout SplitMix64) -> Bool {
        var isTorn = disk.crash(mode, using: &random).isTorn
        for name in children.keys.sorted() where children[name]?.crash(mode, using: &random) == true { isTorn = true }
        return isTorn
    }

    /// Each directory is a disk of its own, so the file is copied, durably and without faults. Returns false if it does not exist.
    func move(_ name: FileName, to newName: FileName, in other: Folder) -> Bool {
        guard let bytes = disk.contents(of: name) else { return false }
        let id = OpenFile.operation
        other.detachOpenFiles(named: newName)
        other.performSurely([
            .create(id, file: newName), .write(id, file: newName, at: 0, bytes: bytes), .flush(id, file: newName),
            .flushDirectory(id),
        ])
        detachOpenFiles(named: name)
        performSurely([.delete(id, file: name), .flushDirectory(id)])
        return true
    }

    private func performSurely(_ operations: [DiskOperation]) {
        let faults = disk.faults
        disk.faults = DiskFaults()
        for operation in operations { _ = disk.perform(operation) }
        disk.faults = faults
    }

    /// Before a name is removed or replaced: those who have the file open keep its contents.
    func detachOpenFiles(named name: FileName) {
        let detached = openFiles.filter { $0.name == name }
        guard !detached.isEmpty else { return }
        let nowhere = Folder()
        _ = nowhere.disk.perform(.create(OpenFile.operation, file: name))
        _ = nowhere.disk.perform(.write(OpenFile.operation, file: name, at: 0, bytes: disk.contents(of: name) ?? []))
        openFiles.removeAll { $0.name == name }
        nowhere.openFiles = detached
        for file in detached { file.folder = nowhere }
    }
}

final class OpenFolder: Descriptor {
    let folder: Folder

    init(_ folder: Folder, of process: SimulatedProcess) {
        self.folder = folder
        super.init(of: process)
    }
}

final class OpenFile: Descriptor {
    enum Lock { case shared, exclusive }

    var folder: Folder
    var name: FileName
    let appends: Bool
    /// Where `read` goes on.
    var position = 0
    var lock: Lock?

    /// Operations of a disk need an ID, which nothing reads here.
    static let operation = OperationID(lane: .log, number: 0)

    init(_ name: FileName, in folder: Folder, appends: Bool, of process: SimulatedProcess) {
        (self.folder, self.name, self.appends) = (folder, name, appends)
        super.init(of: process)
        folder.openFiles.append(self)
    }

    var size: Int { folder.disk.contents(of: name)?.count ?? 0 }

    override func release(isSilent: Bool) { folder.openFiles.removeAll { $0 === self } }
}

/// The entries of a directory that `readdir` has yet to return.
final class Listing: Descriptor {
    /// The size is nil for a directory.
    var entries: ArraySlice<(name: String, size: Int?)> = []
    /// The name of the last entry, which the caller reads.
    let name = UnsafeMutableRawBufferPointer.allocate(byteCount: 256, alignment: 1)

    deinit { name.deallocate() }
}
