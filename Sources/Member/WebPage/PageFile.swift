internal import CWebPage

/// A file of the web page, compiled into the program.
public struct PageFile: Equatable, Sendable {
    public let bytes: [UInt8]
    public let contentType: String

    /// Nil if no file has this path.
    public init?(path: String) {
        guard let file = Self.all[path] else { return nil }
        self = file
    }

    private init(_ file: cwebpage_file, type: String) {
        bytes = Array(UnsafeBufferPointer(start: file.bytes, count: file.count))
        contentType = "\(type); charset=utf-8"
    }

    private static let types = [
        ".html": "text/html", ".css": "text/css", ".svg": "image/svg+xml", ".js": "text/javascript",
    ]

    private static let all = {
        var files: [String: PageFile] = [:]
        for index in 0... {
            guard let file = cwebpage_file_at(index)?.pointee else { break }
            let name = String(cString: file.name)
            let type = types.first { name.hasSuffix($0.key) }?.value ?? "text/plain"
            files[name == "index.html" ? "/" : "/ui/\(name)"] = PageFile(file, type: type)
        }
        return files
    }()
}
