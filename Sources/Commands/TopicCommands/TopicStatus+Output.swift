internal import Arguments
internal import CommandCore
internal import Holdfast
internal import JSON

extension TopicStatus {
    var json: JSONValue {
        .members([
            "topic": .text(name), "first": .number(firstOffset), "next": .number(nextOffset),
            "messages": .number(messages),
            "bytes": .number(bytes),
            "retention": .members([
                "messages": retention.messages.map { .number($0) }, "bytes": retention.bytes.map { .number($0) },
                "age": retention.age.map { .text(DurationText.exact($0)) },
            ]),
            "consumers": consumers.isEmpty
                ? nil : .object(listedConsumers.map { ($0.name, .number($0.offset)) }),
        ])
    }
}

extension Message {
    var json: JSONValue {
        .members([
            "topic": .text(topic), "offset": .number(offset), "revision": .number(revision.number),
            "value": .bytes(value.bytes), "user": user.isEmpty ? nil : .text(user),
            "erased": isErased ? .flag(true) : nil,
        ])
    }
}

extension Topic.Retention {
    /// Describes the retention settings.
    var text: String {
        let bounds = [
            messages.map { CountText.text($0, "message") }, bytes.map { ByteCount.text(Int64($0)) },
            age.map(DurationText.exact),
        ].compactMap(\.self)
        return bounds.isEmpty ? "everything" : "at most " + bounds.joined(separator: ", ")
    }
}
