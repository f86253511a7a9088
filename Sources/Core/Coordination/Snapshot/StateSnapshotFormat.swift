/// The format of a whole state, version 2.
///
///     format (1 byte) · sections · 0 (1 byte) · CRC-32C of everything before (4 bytes, big-endian) · the store
///
///     section: tag (1 byte) · length (varint) · bytes
///     place:   applied index · applied term · time · hash (four 8-byte integers) · feature level (varint)
///     members: count (varint) · attributes of each, in ascending order of ids
///              · ids present: count · id … · ids removed: count · id … (varints)
///     grants:  how many leases were ever granted (varint)              absent if there was none
///     leases:  count · id (8 bytes) · generation · time to live in ms · deadline (8 bytes) · flags (1 deferred, 2 broken, 4 ends with its keys) of each
///              one section for each shard with leases, in order of shards, each in ascending order of ids
///     ended key leases: see ``EndedKeyLeases``     absent if none has ever ended; from feature level 7
///     alarms:  count · member (8 bytes) · kind · raised by a member itself (0 or 1) of each     absent if there is none
///     issued:  the last client id that was issued (varint)            absent if no request ID was ever used
///     operations: clients and named requests of a shard; one section for each shard with any
///     registry history: revision of the mark · changes and bytes since (varints)     absent if registries never changed anything
///     pledges: member (8 bytes) · nanoseconds of each, in ascending order of members      absent if there is none
///     auth:    users, roles and tokens                                 absent if there were never any
///     migration: see ``Migration``; while it copies, the store is the copy, and a new copy follows it     absent if there was none
///     quotas:  each ``Quota``, in the order of the table                absent if there is none
///     audit:   number of the last record (varint) · settings of each range     absent if there never was a record
///     audit records: position of a range (1 byte) · ``WriteRecord``s, each with its length; about a megabyte in each section
///     removed names: last expiry · hash of each (8 bytes each, ascending)     absent if there is none; from feature level 5
///     audit losses: for each range, the time of the newest record that was deleted early, or 0 (varints)     the same
///     history: see ``ClusterHistory``     absent before the first ``TimeOfDay`` or restore; from feature level 5
///     revision times: see ``RevisionTimes``     absent before the first ``TimeOfDay``; from feature level 7
///     access audit: the ``WriteRecord``s of changes of access, each with its length     absent if there is none; from feature level 7
///     last erasure: index · revision (varints) · time of day (8 bytes) · audit records left (varint)     absent if there was none; from feature level 7
///     erasing: see ``PendingErasure``     absent unless an erasure is under way
///
/// Later releases add further sections. A release rejects a snapshot with a tag that it does not know:
/// without that part, its state would differ from that of other members.
enum StateSnapshotFormat {
    static let format: UInt8 = 2

    enum Section: UInt8 {
        case end = 0
        case place = 1
        case members = 2
        case grants = 3
        case leases = 4
        case alarms = 5
        case issued = 6
        case operations = 7
        case registryHistory = 8
        case auth = 16
        case pledges = 17
        case migration = 18
        case quotas = 19
        case audit = 20
        case auditRecords = 21
        case removedNames = 22
        case auditLosses = 23
        case history = 24
        case accessAudit = 25
        case lastErasure = 26
        case erasing = 27
        case revisionTimes = 28
        case endedKeyLeases = 33
    }

    /// The maximum applied index that a decoder accepts, so that counting on from it does not overflow.
    static let indexMax: UInt64 = 1 << 62

    /// The maximum length of a section that a decoder accepts.
    static let sectionBytesMax = 64 << 20
}
