internal import Bytes

extension CommandReader {
    mutating func text() throws(Malformed) -> String {
        guard let bytes = cursor.readLengthPrefixed(bytesMax: MemberAttributes.textBytesMax),
            let text = String(validating: bytes, as: UTF8.self)
        else { throw Malformed() }
        return text
    }

    mutating func checkpointValues() throws(Malformed) -> [CheckpointResult.Value] {
        let count = try varint()
        guard count <= UInt64(CheckpointResult.valuesMax) else { throw Malformed() }
        var values: [CheckpointResult.Value] = []
        for _ in 0..<count {
            values.append(.init(member: try bigEndian(UInt64.self), hash: try bigEndian(UInt64.self)))
        }
        return values
    }

    mutating func alarm() throws(Malformed) -> Alarm {
        let member = try bigEndian(UInt64.self)
        guard let kind = Alarm.Kind(rawValue: try byte()) else { throw Malformed() }
        return Alarm(member: member, kind: kind)
    }

    mutating func pledge() throws(Malformed) -> VotePledge {
        VotePledge(member: try bigEndian(UInt64.self), nanoseconds: try varint())
    }

    mutating func attributes() throws(Malformed) -> MemberAttributes {
        let (id, incarnation, level) = (try bigEndian(UInt64.self), try incarnation(), try uint32())
        let (name, version) = (try text(), try text())
        let count = try varint()
        guard count <= UInt64(MemberAttributes.clientURLsMax) else { throw Malformed() }
        var urls: [String] = []
        for _ in 0..<count { urls.append(try text()) }
        return MemberAttributes(
            id: id, incarnation: incarnation, name: name, clientURLs: urls, featureLevel: level, version: version)
    }

    private mutating func incarnation() throws(Malformed) -> MemberIncarnation {
        MemberIncarnation(
            storeID: try bigEndian(UInt64.self), number: try bigEndian(UInt64.self),
            nonce: try bigEndian(UInt64.self))
    }
}
