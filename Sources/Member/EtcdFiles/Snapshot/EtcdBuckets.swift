internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import MVCC
internal import Protobuf

/// The buckets of an etcd snapshot, and the records in them. Integers in keys are big-endian.
///
///     key        revision (8) · "_" · position in the revision (8) · "t" for a deletion → mvccpb.KeyValue
///     lease      id (8) → id (field 1), TTL in seconds (field 2)
///     auth       "authEnabled" → 0 or 1; "authRevision" → number (8)
///     authUsers  name → authpb.User
///     authRoles  name → authpb.Role
///     meta       "scheduledCompactRev", "finishedCompactRev" → revision, as in `key`; "consistent_index", "term" → number (8)
///     holdfast   number of the piece (8) → a piece of a backup in format 1, of the state without the users' keys
///
/// etcd keeps buckets that it does not know, also when it defragments or sends a snapshot.
enum EtcdBuckets {
    /// In ascending order, as they are written.
    enum Name: String, CaseIterable {
        case alarm, auth, authRoles, authUsers, cluster, holdfast, key, lease, members
        case membersRemoved = "members_removed"
        case meta
    }

    static let authEnabled = Array("authEnabled".utf8)
    static let authRevision = Array("authRevision".utf8)
    static let finishedCompaction = Array("finishedCompactRev".utf8)
    static let scheduledCompaction = Array("scheduledCompactRev".utf8)
    static let consistentIndex = Array("consistent_index".utf8)
    static let storageVersion = Array("storageVersion".utf8)
    static let clusterVersion = Array("clusterVersion".utf8)

    /// The newest etcd 3 whose buckets are known to have this form.
    static let minorVersionMax = 7

    static func encode(_ number: some FixedWidthInteger) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(number)
        return bytes
    }

    static func number(_ bytes: UnsafeRawBufferPointer) -> UInt64? {
        var cursor = ByteCursor(bytes)
        return bytes.count == 8 ? cursor.readBigEndian() : nil
    }
}

/// The key of a record in the bucket `key`.
struct RevisionKey {
    var revision: Revision
    var order: UInt32 = 0
    var isDeletion = false

    func encode(to bytes: inout [UInt8]) {
        bytes.append(atMost: 18) { writer in
            writer.writeBigEndian(revision.number)
            writer.write(UInt8(ascii: "_"))
            writer.writeBigEndian(UInt64(order))
            if isDeletion { writer.write(UInt8(ascii: "t")) }
        }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        encode(to: &bytes)
        return bytes
    }
}

extension RevisionKey {
    init?(_ bytes: UnsafeRawBufferPointer) {
        var cursor = ByteCursor(bytes)
        guard let number = cursor.readBigEndian(Int64.self), (0...VersionedStore.revisionMax).contains(number),
            cursor.readBigEndian(UInt8.self) == UInt8(ascii: "_"),
            let order = cursor.readBigEndian(UInt64.self).flatMap({ UInt32(exactly: $0) }),
            cursor.isAtEnd || cursor.rest.elementsEqual("t".utf8)
        else { return nil }
        self.init(revision: Revision(number), order: order, isDeletion: !cursor.isAtEnd)
    }
}

/// A record of the bucket `lease`. etcd may also store the remaining time, which a restore does not use.
struct LeaseRecord: ProtobufMessage {
    var id: Int64 = 0
    var seconds: Int64 = 0

    mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &id)
            case 2: try reader.read(into: &seconds)
            default: try reader.skipField()
            }
        }
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, id)
        bytes.appendField(2, seconds)
    }
}

extension EtcdAPI.User {
    init(_ user: AuthUser) {
        self.init(name: user.name.utf8, roles: user.roles.map(\.text))
        switch user.credential {
        case .password(let hash): (password, options) = (hash, UserAddOptions())
        case .noPassword: options = UserAddOptions(noPassword: true)
        }
    }

    var imported: AuthUser {
        AuthUser(
            UserName(utf8: name), options?.noPassword == true ? .noPassword : .password(hash: password),
            roles: Set(roles.map { RoleName($0) }).sorted())
    }
}

extension EtcdAPI.Role {
    init(_ role: AuthRole) {
        let permissions = role.permissions.map {
            Permission(kind: .init(rawValue: Int32($0.access.rawValue)), key: $0.range.key, rangeEnd: $0.range.end)
        }
        self.init(name: role.name.utf8, keyPermissions: permissions)
    }

    /// Older releases of etcd stored permissions without checking them. Those that permit nothing are left out.
    var imported: AuthRole {
        let permissions: [KeyPermission] = keyPermissions.compactMap { stored in
            guard let access = UInt8(exactly: stored.kind.rawValue).flatMap({ KeyPermission.Access(rawValue: $0) })
            else { return nil }
            // No key is empty, so a range from the empty key is one from the lowest key.
            let key = stored.key.isEmpty && !stored.rangeEnd.isEmpty ? [0] : stored.key
            let permission = KeyPermission(access, KeyRange(key: key, end: stored.rangeEnd))
            return permission.isValid ? permission : nil
        }
        return AuthRole(
            RoleName(utf8: name), permissions: permissions.sorted { KeyRange.precedes($0.range.key, $1.range.key) })
    }
}
