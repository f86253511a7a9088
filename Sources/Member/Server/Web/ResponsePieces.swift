internal import JSON

/// A response as JSON, cut after each `}`, so that a changed row of a list is a changed piece.
struct ResponsePieces {
    private(set) var pieces: [ArraySlice<UInt8>] = []

    init(_ json: [UInt8] = []) {
        var start = 0
        for end in json.indices where json[end] == UInt8(ascii: "}") || end == json.count - 1 {
            pieces.append(json[start...end])
            start = end + 1
        }
    }

    /// The pieces as a list of edits: a string is a new piece, and `[FIRST, COUNT]` stands for pieces of `earlier`.
    func edits(from earlier: ResponsePieces) -> JSONValue {
        let places = Dictionary(zip(earlier.pieces, 0...)) { first, _ in first }
        var (edits, index) = ([JSONValue](), 0)
        while index < pieces.count {
            guard let first = places[pieces[index]] else {
                edits.append(.text(String(decoding: pieces[index], as: UTF8.self)))
                index += 1
                continue
            }
            let count = zip(pieces[index...], earlier.pieces[first...]).prefix(while: ==).count
            edits.append(.array([.number(first), .number(count)]))
            index += count
        }
        return .array(edits)
    }
}
