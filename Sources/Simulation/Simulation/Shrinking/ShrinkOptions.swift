/// Options of `simulate shrink`.
public struct ShrinkOptions: Hashable, Sendable {
    public var run: RunRequest
    /// The file for the diagram; nil for a name with the seed, in the directory for temporary files.
    public var svg: String?
}
