internal import MVCC

/// Finds workers by their numbers. One decision does this tens of thousands of times, and a binary search takes a
/// fraction of the time of a hash table.
struct PartitionSeats {
    /// In ascending order.
    private let numbers: [Revision]

    init(_ members: [PartitionMember]) { numbers = members.map(\.number) }

    init(ascending numbers: [Revision]) { self.numbers = numbers }

    /// The worker's index in the group's workers; nil if it is not among them.
    subscript(number: Revision) -> Int? {
        var (low, high) = (0, numbers.count)
        while low < high {
            let middle = (low + high) / 2
            if numbers[middle] < number { low = middle + 1 } else { high = middle }
        }
        return low < numbers.count && numbers[low] == number ? low : nil
    }
}
