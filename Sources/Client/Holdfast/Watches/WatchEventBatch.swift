/// Events in order, as a member sent them. All events of one revision are in the same batch.
public struct WatchEventBatch: Hashable, Sendable {
    /// Empty if this is a progress notification.
    public var events: [WatchEvent]
    /// All events up to this revision have been delivered. To continue later, start a watch after it.
    public var revision: Revision
}
