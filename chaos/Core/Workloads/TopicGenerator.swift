/// Assigns the roles of publishers and subscribers in the workload `topic`.
public struct TopicGenerator {
    public static let topic = "chaos"
    /// The prefix of the topic's messages in the members' stores.
    public static let keyPrefix = "\0holdfast/topic/\(topic)\0m"
    /// The message that is published last. Subscribers stop when they receive it.
    public static let end = "end"

    /// Every second client subscribes; the others publish.
    public static func isSubscriber(_ client: Int) -> Bool { client.isMultiple(of: 2) }

    /// Extracts the published message from a stored value. It follows a header that ends with a zero byte if authentication is disabled.
    static func message(_ stored: String) -> String {
        let last = stored.lastIndex(of: "\0").map(stored.index(after:))
        return String(stored[(last ?? stored.startIndex)...])
    }
}
