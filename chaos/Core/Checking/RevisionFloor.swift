/// Finds the highest revision in any response received before a given time.
///
/// An operation that starts later must return at least this revision, and a write must return a higher one, if revisions match real time.
struct RevisionFloor {
    struct Mark {
        /// When the response was received.
        var end: UInt64
        var revision: Int64
        /// The index of the operation that received it.
        var operation: Int
    }

    /// Ascending by end. Revisions never decrease.
    private let marks: [Mark]

    /// - Parameter ends: the end time of each operation, and the revision of its response, if there was one.
    init(_ ends: some Sequence<(end: UInt64, revision: Int64?)>) {
        let responses = ends.enumerated().compactMap { position, operation in
            operation.revision.map { Mark(end: operation.end, revision: $0, operation: position) }
        }
        var highest: Mark?
        marks = responses.sorted { ($0.end, $0.revision) < ($1.end, $1.revision) }.map { response in
            var mark = response
            if let highest, highest.revision >= response.revision {
                mark.revision = highest.revision
                mark.operation = highest.operation
            }
            highest = mark
            return mark
        }
    }

    /// Returns nil if no response was received before `time`.
    func before(_ time: UInt64) -> Mark? {
        let count = marks.partitioningIndex { $0.end >= time }
        return count == 0 ? nil : marks[count - 1]
    }
}

extension Array {
    /// Returns the first index whose element meets the condition, by binary search. All elements after it must meet it too.
    func partitioningIndex(_ condition: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = low + (high - low) / 2
            if condition(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
