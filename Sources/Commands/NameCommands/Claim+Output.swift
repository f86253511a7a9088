internal import Holdfast
internal import JSON

extension Claim {
    static let titles = ["value", "owner", "token", "lease"]

    var cells: [String] { [value, owner, "\(token.number)", lease?.description ?? ""] }

    var json: JSONValue {
        .members([
            "value": .text(value), "normalized": .text(normalized), "owner": .text(owner),
            "token": .number(token.number), "fence": .text("\(token)"), "lease": lease.map { .number($0.number) },
            "metadata": metadata.bytes.isEmpty ? nil : .bytes(metadata.bytes),
        ])
    }
}
