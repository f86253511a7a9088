/// The result of a read, with the revision of the store from which it was read.
///
/// To continue from there, start a watch after ``revision``: it delivers every later change.
public struct Read<Content> {
    public var content: Content
    public var revision: Revision

    public init(_ content: Content, at revision: Revision) {
        self.content = content
        self.revision = revision
    }
}

extension Read: Sendable where Content: Sendable {}
extension Read: Equatable where Content: Equatable {}
