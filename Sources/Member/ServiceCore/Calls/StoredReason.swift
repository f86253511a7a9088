internal import Coordination
internal import HoldfastAPI

/// How the reasons of a ``RegistryError`` are shown to users.
///
/// The state machine stores its reasons with request IDs and includes them in the hash of the state. A member that wrote another text would get a
/// `CORRUPT` alarm in a cluster of several releases, so these texts never change. The member that responds to a client replaces them.
package struct StoredReason {
    private let stored: [Substring]
    private let shown: Substring

    /// A row of the table.
    private init?(_ row: Substring) {
        guard let arrow = row.firstRange(of: " => ") else { return nil }
        stored = row[..<arrow.lowerBound].split(separator: "…", omittingEmptySubsequences: false)
        shown = row[arrow.upperBound...]
    }

    /// The text for users. A reason that is not in the table stays as it is.
    package static func text(of reason: String) -> String {
        for entry in all { if let text = entry.text(of: reason) { return text } }
        return reason
    }

    /// A stored error has no class, so the class is derived from its text.
    static func errorClass(ofLimit error: RegistryError) -> ErrorClass {
        error.isOverQuota ? .quota : passingLimits.contains(error.reason) ? .wait : .giveUp
    }

    private static let passingLimits = [
        "the answers to earlier operations take as much room as they may",
        "as many named operations are remembered as may be", "as many clients have an id as may have one",
        "too many request IDs were removed within a day; retry when they have expired",
    ]

    private func text(of reason: String) -> String? {
        guard let first = stored.first, let last = stored.last, reason.hasPrefix(first), reason.hasSuffix(last) else {
            return nil
        }
        var values: [Substring] = []
        var rest = reason.dropFirst(first.count)
        for part in stored.dropFirst() {
            guard part.startIndex != last.startIndex else {
                guard rest.count >= part.count else { return nil }
                values.append(rest.dropLast(part.count))
                continue
            }
            guard let place = rest.firstRange(of: part) else { return nil }
            values.append(rest[..<place.lowerBound])
            rest = rest[place.upperBound...]
        }
        guard stored.count > 1 || rest.isEmpty else { return nil }
        return filled(with: values)
    }

    private func filled(with values: [Substring]) -> String {
        var pieces = shown.split(separator: "$", omittingEmptySubsequences: false)
        var text = String(pieces.removeFirst())
        for piece in pieces {
            guard let number = piece.first?.wholeNumberValue, values.indices.contains(number - 1) else {
                text += "$" + piece
                continue
            }
            text += values[number - 1] + piece.dropFirst()
        }
        return text
    }

    private static let all = table.split(separator: "\n").compactMap { StoredReason($0) }

    /// Stored text => text for users. `…` stands for what varies, and `$1` for the first of these.
    private static let table = """
        … is granted to nobody; token … is not good => stale fencing token $2 for $1, which has no holder now; acquire it again
        … has token …; token … is not good => stale fencing token $3 for $1, the current one is $2; acquire it again
        token … is older than …, which was seen of this resource => stale fencing token $1, the resource has seen $2
        no place of this lock has token … any more => no holder or waiter of this lock has token $1
        lease … has ended or never was => lease $1 has expired or never existed
        the lease has a place of another mode in this queue => the lease already holds or waits for this lock in another mode
        as many wait for this lock as may => this lock has its maximum number of waiters
        the lock is in use with another number of permits, or without any => the lock is in use with another number of permits, or not as a semaphore
        the lock is held => another client holds the lock
        of operation … of client … nothing is known any more, nor whether it was executed => request $1 of client $2 is too old: whether it was applied is unknown
        the operation's id has expired, and nobody knows whether it was executed => the request ID has expired: whether the request was applied is unknown
        an operation's id may last for a day of cluster time at most => a request ID can be valid for at most a day of cluster time
        the operation's id was used with another expiry => the request ID was used before with another expiry time
        the operation's id was used before, with a request of other contents => the request ID was used before for a different request
        the operation was given up before it was executed, and will not be executed => the request was canceled before it was applied, and will not be applied
        the answers to earlier operations take as much room as they may => the stored results of earlier requests have reached their limit; retry later
        as many named operations are remembered as may be => the cluster remembers its maximum number of request IDs; retry later
        as many clients have an id as may have one => the cluster has its maximum number of client IDs; retry later
        there is no group of partitions of this name => there is no partition group with this name
        the group's partitions cannot be divided otherwise, since keys would belong to others => the number and boundaries of the partitions cannot be changed, because keys would move to other partitions
        there is no such lease; a member is there as long as its lease => the lease does not exist; a worker needs a lease and leaves the group when it expires
        a member of this name is there with another lease; it is gone when that ends => a worker with this name is in the group with another lease; it leaves when that lease expires
        a group has so many members at most => the group has its maximum number of workers
        the lease is that of a member in so many groups; join with another one => the lease is used for the maximum number of groups; join with another lease
        member … is not there any more, and has no partitions => worker $1 has left the group and owns no partitions
        the group has members => the group has workers
        the members that had the partitions before the plan have left => the workers that had the partitions before the plan have left
        a member that had partitions before the plan is drained or cordoned: end that first => a worker that had partitions before the plan is drained or cordoned: end that first
        the group has split partitions, and the member does not support key ranges => the group has split partitions, and the worker does not support key ranges
        a member that is away needs a lease of its own => a worker that is restarting needs a lease of its own
        no member has this name, so there are no partitions to keep => no worker has this name, so there are no partitions to keep
        a group must have … members can be cordoned, … => a group must have $1 workers can be cordoned, $2
        the group's settings leave nothing to be approved => the settings of the group do not require approval of moves
        the group has changed since, and other moves are to be made now => the plan is outdated, because the group has changed; read the new plan
        this is not the plan that was approved last => this is not the last approved plan
        where partitions were before has been compacted => the earlier owners of the partitions are not known any more: that revision was compacted
        there is no topic … => topic $1 does not exist
        topics whose names begin with $ are the cluster's own => topics whose names begin with $ are reserved for the cluster
        somebody else speaks for the consumer, with token … => another client commits for this consumer, with token $1
        the topic has as many consumers as it may have => the topic has its maximum number of consumers
        offset … of topic … was never given out, the next is … => offset $1 of topic $2 does not exist yet, the next one is $3
        offset … of topic … is not kept any more, the first is … => offset $1 of topic $2 was deleted, the first one is $3
        the sequence has not so many left => the sequence does not have that many numbers left
        there is such a namespace => the namespace exists already
        whether claims are found by their owners is settled before anything is claimed => indexes_owners cannot be changed after the first claim or block
        claims may have been made since they were looked through => the claims have changed during the check; retry
        there is no namespace … => namespace $1 does not exist
        there is no such namespace => the namespace does not exist
        two claims would have the name … => two claims would have the same normalized value $1
        the namespace gets another policy, and nothing is claimed in it until that is done => the policy of the namespace is being changed; retry later
        the namespace has version … of its policy, not … => the namespace has policy version $1, not $2
        none of … values that were drawn is free: have more characters drawn => all $1 random codes were taken: use more characters
        the namespace has … claims, and no room for more => the namespace has its maximum of $1 claims
        nobody has …, or it has ended => $1 is not claimed, or its claim has expired
        … is blocked for good => $1 is blocked permanently
        … is blocked until … ms of cluster time => $1 is blocked or in quarantine; `holdfast unique check` tells for how long
        the reservation of … has ended => the reservation of $1 has expired
        … belongs to somebody else since revision … => $1 belongs to another owner since revision $2
        users of this namespace claim in their own names only => users of this namespace can only claim for themselves
        the owner has … claims in this namespace, which is the limit => the owner has the maximum of $1 claims in this namespace
        the lease has … keys, too many to get a claim; use another => the lease has its maximum of $1 keys; use another lease
        """
}
