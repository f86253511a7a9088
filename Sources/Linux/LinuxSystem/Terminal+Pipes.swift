internal import Glibc

extension Terminal {
    /// Whether another process reads the stream, through a pipe or a socket.
    public static func isPiped(_ stream: Stream) -> Bool {
        var status = stat()
        return fstat(stream.rawValue, &status) == 0 && [S_IFIFO, S_IFSOCK].contains(status.st_mode & S_IFMT)
    }
}
