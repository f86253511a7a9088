internal import Bytes
internal import CLinux
internal import Determinism
internal import Glibc
internal import LinuxSystem
internal import Simulation
internal import Storage
internal import StorageTestKit

/// The system calls for files. There are no links, owners or permissions, and the working directory is the root.
extension Kernel {
    func carryOutOnFile(
        _ call: clinux_call, _ a: Int, _ b: Int, _ c: Int, _ d: Int, in process: SimulatedProcess
    ) throws(CallFailure) -> Int {
        let id = OpenFile.operation
        func file() throws(CallFailure) -> OpenFile { try find(a) }
        switch call {
        case .CLINUX_CALL_OPEN: return try open(place(of: b, beneath: a, process), how: c, process)
        case .CLINUX_CALL_MAKE_DIRECTORY:
            let (folder, name) = try place(of: b, beneath: a, process)
            guard let name, folder.children[name] == nil, folder.disk.contents(of: FileName(name)) == nil else {
                throw CallFailure(.exists)
            }
            folder.children[name] = Folder()
        case .CLINUX_CALL_RENAME:
            try rename(place(of: b, beneath: a, process), to: place(of: c, beneath: a, process), process)
        case .CLINUX_CALL_UNLINK: try remove(place(of: b, beneath: a, process), isDirectory: c != 0, process)
        case .CLINUX_CALL_READ_LINK: throw CallFailure(.invalidArgument)
        case .CLINUX_CALL_ALLOCATE:
            let (file, size) = try (file(), file().size)
            if b + c > size {
                try change(file.folder, .zeroFill(id, file: file.name, at: size, count: b + c - size), process)
            }
        case .CLINUX_CALL_TRUNCATE:
            let (file, size) = try (file(), file().size)
            if b > size { try change(file.folder, .zeroFill(id, file: file.name, at: size, count: b - size), process) }
            if b < size { file.folder.disk.shorten(file.name, to: b) }
        case .CLINUX_CALL_PREAD: return try read(file(), into: Self.buffer(b, c), at: d)
        case .CLINUX_CALL_READ:
            let count = try read(file(), into: Self.buffer(b, c), at: file().position)
            try file().position += count
            return count
        case .CLINUX_CALL_PWRITE:
            let file = try file()
            let bytes = Array(Self.buffer(b, c))
            try change(
                file.folder, .write(id, file: file.name, at: file.appends ? file.size : d, bytes: bytes), process)
            return c
        case .CLINUX_CALL_FLUSH:
            if let open = descriptors[a] as? OpenFolder {
                try change(open.folder, .flushDirectory(id), process)
            } else {
                try change(file().folder, .flush(id, file: file().name), process)
            }
        case .CLINUX_CALL_FORGET: break
        case .CLINUX_CALL_FILE_SIZE: return try file().size
        case .CLINUX_CALL_FILE_MODE: return descriptors[a] is OpenFolder ? 0o700 : 0o600
        case .CLINUX_CALL_FILE_STAMP: try stamp(place(of: a, beneath: Int(AT_FDCWD), process), at: b)
        case .CLINUX_CALL_LOCK: try lock(file(), Int32(b))
        case .CLINUX_CALL_FREE_BYTES:
            let disk = try (find(a) as OpenFolder).folder.disk
            return max(0, min(disk.faults.capacityBytes, Folder.capacityBytes) - disk.usedBytes)
        case .CLINUX_CALL_LIST_OPEN:
            let (folder, listing) = (try (find(a) as OpenFolder).folder, Listing(of: process))
            listing.entries += folder.children.keys.sorted().map { ($0, nil) }
            listing.entries += folder.disk.fileNames.map { ($0.rawValue, folder.disk.contents(of: $0)?.count) }
            return descriptors.add(listing)
        case .CLINUX_CALL_LIST_NEXT:
            let listing: Listing = try find(a)
            guard let entry = listing.entries.popFirst() else { return 0 }
            listing.name.copyBytes(from: entry.name.utf8.prefix(listing.name.count - 1) + [0])
            Self.store(listing.name.baseAddress, at: b)
            Self.store(Int32(entry.size == nil ? CLINUX_KIND_DIRECTORY : CLINUX_KIND_FILE), at: c)
            Self.store(Int64(entry.size ?? 0), at: d)
            return 1
        default: throw CallFailure(.notSupported)
        }
        return 0
    }

    /// A name in a directory, or without a name the directory itself.
    private typealias Place = (folder: Folder, name: String?)

    private func place(of pointer: Int, beneath raw: Int, _ process: SimulatedProcess) throws(CallFailure) -> Place {
        let path = Self.text(at: pointer)
        var folder =
            raw == AT_FDCWD || path.hasPrefix("/") ? process.machine.root : try (find(raw) as OpenFolder).folder
        let names = path.split(separator: "/").filter { $0 != "." }.map(String.init)
        for name in names.dropLast() {
            guard let child = folder.children[name] else { throw CallFailure(.noSuchFile) }
            folder = child
        }
        return (folder, names.last)
    }

    /// Waits for the disk, and then carries the operation out.
    private func change(_ folder: Folder, _ operation: DiskOperation, _ process: SimulatedProcess) throws(CallFailure) {
        let machine = process.machine
        block(for: .nanoseconds(machine.latency.draw(for: operation, at: now, using: &random)))
        if !process.isDead {
            let isFlush = if case .flush = operation { true } else { false }
            machine.beforeDiskChange?(isFlush)
        }
        guard !process.isDead else { throw CallFailure(.inputOutput) }
        counters[.diskOperations] += 1
        guard case .failed(_, let failure) = folder.disk.perform(operation) else { return }
        counters[failure.kind == .noSpace ? .fullDisks : .diskFailures] += 1
        throw CallFailure(Errno(rawValue: failure.errno))
    }

    private func open(_ place: Place, how: Int, _ process: SimulatedProcess) throws(CallFailure) -> Int {
        if let folder = place.name.map({ place.folder.children[$0] }) ?? place.folder {
            guard how == CLINUX_OPEN_DIRECTORY else { throw CallFailure(Errno(rawValue: EISDIR)) }
            return descriptors.add(OpenFolder(folder, of: process))
        }
        let name = FileName(place.name ?? "")
        if place.folder.disk.contents(of: name) != nil {
            if how == CLINUX_OPEN_CREATE_NEW { throw CallFailure(.exists) }
            if how == CLINUX_OPEN_DIRECTORY { throw CallFailure(Errno(rawValue: ENOTDIR)) }
        } else {
            guard [CLINUX_OPEN_CREATE_NEW, CLINUX_OPEN_CREATE, CLINUX_OPEN_APPEND].contains(how) else {
                throw CallFailure(.noSuchFile)
            }
            try change(place.folder, .create(OpenFile.operation, file: name), process)
        }
        return descriptors.add(OpenFile(name, in: place.folder, appends: how == CLINUX_OPEN_APPEND, of: process))
    }

    private func read(_ file: OpenFile, into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(CallFailure)
        -> Int
    {
        switch file.folder.disk.perform(.read(OpenFile.operation, file: file.name, at: offset, count: buffer.count)) {
        case .read(_, let bytes):
            buffer.copyBytes(from: bytes)
            return bytes.count
        case .failed(_, let failure): throw CallFailure(Errno(rawValue: failure.errno))
        case .done, .listed: return 0
        }
    }

    private func rename(_ from: Place, to: Place, _ process: SimulatedProcess) throws(CallFailure) {
        guard let old = from.name, let new = to.name else { throw CallFailure(.invalidArgument) }
        if let moved = from.folder.children[old] {
            if let replaced = to.folder.children[new], !replaced.isEmpty { throw CallFailure(.directoryNotEmpty) }
            from.folder.children[old] = nil
            to.folder.children[new] = moved
            return
        }
        guard from.folder === to.folder else {
            try change(from.folder, .flushDirectory(OpenFile.operation), process)
            guard from.folder.move(FileName(old), to: FileName(new), in: to.folder) else {
                throw CallFailure(.noSuchFile)
            }
            return
        }
        guard old != new else { return }
        from.folder.detachOpenFiles(named: FileName(new))
        try change(from.folder, .rename(OpenFile.operation, from: FileName(old), to: FileName(new)), process)
        for file in from.folder.openFiles where file.name.rawValue == old { file.name = FileName(new) }
    }

    private func remove(_ place: Place, isDirectory: Bool, _ process: SimulatedProcess) throws(CallFailure) {
        guard let name = place.name else { throw CallFailure(.invalidArgument) }
        guard isDirectory else {
            place.folder.detachOpenFiles(named: FileName(name))
            return try change(place.folder, .delete(OpenFile.operation, file: FileName(name)), process)
        }
        guard let folder = place.folder.children[name] else { throw CallFailure(.noSuchFile) }
        guard folder.isEmpty else { throw CallFailure(.directoryNotEmpty) }
        place.folder.children[name] = nil
    }

    private func stamp(_ place: Place, at pointer: Int) throws(CallFailure) {
        var stamp = clinux_stamp()
        if let name = place.name, place.folder.children[name] == nil {
            guard let contents = place.folder.disk.contents(of: FileName(name)) else { throw CallFailure(.noSuchFile) }
            var hash = StableHash()
            hash.add(contents)
            (stamp.file, stamp.bytes) = (hash.value, UInt64(contents.count))
        }
        Self.store(stamp, at: pointer)
    }

    private func lock(_ file: OpenFile, _ operation: Int32) throws(CallFailure) {
        guard operation != LOCK_UN else { return file.lock = nil }
        let others = file.folder.openFiles.filter { $0 !== file && $0.name == file.name }.compactMap(\.lock)
        guard operation == LOCK_SH ? !others.contains(.exclusive) : others.isEmpty else {
            throw CallFailure(.wouldBlock)
        }
        file.lock = operation == LOCK_SH ? .shared : .exclusive
    }
}

extension Folder {
    fileprivate var isEmpty: Bool { children.isEmpty && disk.fileNames.isEmpty }
}
