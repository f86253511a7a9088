public import Storage

/// Inspection of a disk's contents.
extension SimulatedDisk {
    /// The visible names, sorted.
    public var fileNames: [FileName] { names.entries.map(\.name).sorted() }

    /// The names that remain after a power loss that loses all unflushed data, sorted.
    public var durableFileNames: [FileName] { names.durable.map(\.name).sorted() }

    /// The contents that a read of the whole file returns.
    public func contents(of name: FileName) -> [UInt8]? { names[name].map { files[$0].cached } }

    /// The contents that remain after a power loss that loses all unflushed data.
    public func durableContents(of name: FileName) -> [UInt8]? { names.durableFile(name).map { files[$0].medium } }

    /// The files that remain after a power loss that loses all unflushed data.
    public var durableImage: DiskImage {
        DiskImage(files: durableFileNames.map { DiskImage.File(name: $0, contents: durableContents(of: $0) ?? []) })
    }

    /// The files as a reader sees them.
    public var image: DiskImage {
        DiskImage(files: fileNames.map { DiskImage.File(name: $0, contents: contents(of: $0) ?? []) })
    }
}

/// The files of a directory at some moment.
public struct DiskImage: Hashable, Sendable {
    public struct File: Hashable, Sendable {
        public var name: FileName
        public var contents: [UInt8]

        public init(name: FileName, contents: [UInt8]) {
            self.name = name
            self.contents = contents
        }
    }

    /// Sorted by name.
    public var files: [File]

    public init(files: [File]) { self.files = files.sorted { $0.name < $1.name } }

    /// The contents of a file; nil if it does not exist.
    public subscript(name: FileName) -> [UInt8]? { files.first { $0.name == name }?.contents }
}
