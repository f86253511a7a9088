internal import CLinux

/// What `.ci/package` writes into a program after it is linked. A commit in the sources would rebuild them after every commit.
public enum BuildStamp {
    /// Nil in a program that was not packaged.
    public static var commit: String? {
        let text = String(cString: clinux_build_commit())
        return text.isEmpty ? nil : text
    }
}
