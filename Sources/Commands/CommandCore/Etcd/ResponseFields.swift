package import EtcdAPI

/// A response as `etcdctl -w fields` prints it: one line for each field, such as `"Revision" : 42`.
package struct ResponseFields {
    package var lines = Lines()

    package init() {}

    package mutating func add(_ name: String, _ value: some CustomStringConvertible) {
        lines.add("\"\(name)\" : \(value)")
    }

    mutating func add(_ name: String, quoted bytes: [UInt8]) { add(name, Escapes.quoted(bytes)) }

    package mutating func add(_ name: String, quoted text: String) { add(name, quoted: Array(text.utf8)) }

    /// Adds an empty line, which separates elements of a list.
    package mutating func end() { lines.add("") }

    package mutating func add(_ header: ResponseHeader?) {
        let header = header ?? ResponseHeader()
        add("ClusterID", header.clusterID)
        add("MemberID", header.memberID)
        add("Revision", header.revision)
        add("RaftTerm", header.raftTerm)
    }

    /// - Parameter prefix: `Prev` for the previous state of a key.
    mutating func add(_ keyValue: EtcdAPI.KeyValue, _ prefix: String = "") {
        add("\(prefix)Key", quoted: keyValue.key)
        add("\(prefix)CreateRevision", keyValue.createRevision)
        add("\(prefix)ModRevision", keyValue.modRevision)
        add("\(prefix)Version", keyValue.version)
        add("\(prefix)Value", quoted: keyValue.value)
        add("\(prefix)Lease", keyValue.lease)
    }

    mutating func add(_ members: [EtcdAPI.Member]) {
        for member in members {
            add("ID", member.id)
            add("Name", quoted: member.name)
            for url in member.peerURLs { add("PeerURL", quoted: url) }
            for url in member.clientURLs { add("ClientURL", quoted: url) }
            add("IsLearner", member.isLearner)
            end()
        }
    }
}
