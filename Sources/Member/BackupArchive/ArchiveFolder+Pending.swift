internal import LinuxSystem

/// The files that `--backup-command` has not stored yet. Each has an empty marker, so that a restart forgets none.
extension ArchiveFolder {
    private static let markerSuffix = ".pending"
    /// Hidden, because a command may copy all files of the folder.
    private var markersPath: String { "\(path)/.pending" }

    /// Gives a complete and durable file its name.
    func publish(_ temporaryName: String, as name: String) throws {
        if marksPending {
            let markers = try Directory.create(markersPath)
            _ = try markers.open(name + Self.markerSuffix, .create)
            try markers.flush()
        }
        let directory = try Directory.open(path)
        try directory.rename(temporaryName, to: name)
        try directory.flush()
    }

    /// Their names, oldest first.
    public func pending() -> (backups: [String], logs: [String]) {
        // A marker is created before its file, so the file may be missing.
        let names = markedNames().filter(has)
        return (names.filter { ArchiveName($0, kind: "backup") != nil }, names.filter { LogFile($0) != nil })
    }

    /// Returns whether there was one. If this fails, the file is stored once more.
    @discardableResult
    public func removeMarker(of name: String) -> Bool {
        (try? Directory.open(markersPath).remove(name + Self.markerSuffix)) != nil
    }

    /// When the last chunk of a closed log file was made.
    public static func unixSeconds(ofLog name: String) -> Int64? { LogFile(name)?.closed?.unixSeconds }

    /// Removes what a crash has left. Call it while nothing writes to the folder.
    public func removeStrayMarkers() {
        for name in markedNames() where !has(name) { removeMarker(of: name) }
    }

    public func isPending(_ name: String) -> Bool { has(".pending/" + name + Self.markerSuffix) }

    public func has(_ name: String) -> Bool { (try? FileStamp(of: "\(path)/\(name)")) != nil }

    private func markedNames() -> [String] {
        ((try? Directory.open(markersPath).items()) ?? []).map { String($0.name.dropLast(Self.markerSuffix.count)) }
    }
}
