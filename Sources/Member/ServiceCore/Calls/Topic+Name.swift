package import Coordination
internal import GRPC

extension Topic {
    package init(named name: String) throws(RequestError) {
        guard let topic = Topic(Array(name.utf8)) else { throw Self.nameError }
        self = topic
    }

    package static let nameError = RequestError(
        .invalidArgument,
        "holdfast: names of topics and consumers must have 1 to \(TopicLimits.nameBytesMax) bytes, none of them zero")
}
