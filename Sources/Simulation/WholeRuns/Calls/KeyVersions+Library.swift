internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation

/// The model in the terms of ``ClientScope``.
extension KeyVersions {
    func messages(in range: Holdfast.KeyRange, at revision: Int64) -> [EtcdAPI.KeyValue] {
        list(MVCC.KeyRange(key: range.bounds.key, end: range.bounds.end), at: revision).map(\.message)
    }

    func events(in range: Holdfast.KeyRange, after start: Int64, through end: Int64) -> [EtcdAPI.KeyValue] {
        stride(from: start + 1, through: end, by: 1).flatMap(changes).filter { range.contains(Key($0.current.key)) }
            .map(\.current.message)
    }
}
