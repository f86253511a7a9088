internal import Coordination
package import MVCC

/// Collects the versions of one step.
package struct VersionBatch {
    package static let stepBytes = MigrationStep.usualBytesMax
    /// An upper bound for the encoded size of a version without its key and value.
    private static let overheadBytes = 56
    /// The same for the ``KeyLease`` that a mirror may add.
    private static let leaseBytes = 26

    package private(set) var versions: [StoredVersion] = []
    private var bytes = 0
    private let bytesMax: Int

    package init(bytesMax: Int = Self.stepBytes) { self.bytesMax = bytesMax }

    /// Returns the earlier versions if this one does not fit into the same step.
    package mutating func add(_ version: StoredVersion) -> [StoredVersion]? {
        var size = Self.overheadBytes + version.keyValue.key.count + version.keyValue.value.count
        if version.keyValue.lease != .none { size += Self.leaseBytes }
        let isFull = versions.count == MigrationStep.versionsMax || bytes + size > bytesMax
        let full = isFull && !versions.isEmpty ? versions : nil
        if full != nil { self = VersionBatch(bytesMax: bytesMax) }
        versions.append(version)
        bytes += size
        return full
    }
}
