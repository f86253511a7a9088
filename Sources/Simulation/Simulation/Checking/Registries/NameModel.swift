/// The rules of a namespace as the manual states them: lists that are searched from end to end. It imports nothing.
package struct NameModel: Sendable {
    package typealias Text = [UInt8]

    package struct Rules: Equatable, Sendable {
        package var spelling = NameSpelling()
        package var reserved: [Text] = []
        package var bytesMin = 1
        /// 0 for no limit.
        package var claimsMax = 0
        package var claimsPerOwnerMax = 0
        package var quarantine: UInt64 = 0
        package var ownersAreUsers = false

        package init() {}
    }

    package struct Claim: Hashable, Sendable {
        package var name: Text
        package var owner: Text
        package var token: Int64
        package var lease: Int64 = 0
        package var end = UInt64.max
        package var metadata: Text = []
    }

    /// A blocked name. A block with an owner is a quarantine.
    package struct Block: Hashable, Sendable {
        package var name: Text
        package var owner: Text
        package var end: UInt64
    }

    package struct Change: Equatable, Sendable {
        package enum Action: Equatable, Sendable {
            case claim, restore, confirm, release, block, unblock
            case transfer(to: Text)
            case rename(to: Text)
            /// Claims the first free one among the change's name and these alternatives.
            case claimFree([Text])
        }

        package var action: Action
        package var name: Text
        /// In a block, an owner makes it a quarantine.
        package var owner: Text
        package var token: Int64 = 0
        package var lease: Int64 = 0
        /// The duration of the claim or block; 0 if the request has none.
        package var time: UInt64 = 0
        /// Nil if the request has no metadata.
        package var metadata: Text?

        package init(_ action: Action, _ name: Text, _ owner: Text) {
            (self.action, self.name, self.owner) = (action, name, owner)
        }
    }

    /// The errors, named after the API's codes. An expired claim counts as not found.
    package enum Rejection: String, Error, Sendable {
        case taken = "TAKEN", notOwner = "NOT_OWNER", notFound = "NOT_FOUND", staleToken = "STALE_TOKEN"
        case quarantined = "QUARANTINED", limit = "LIMIT", policyRejected = "POLICY_REJECTED", exists = "EXISTS"
        case mismatch = "OPID_MISMATCH"
    }

    package private(set) var rules: Rules
    package internal(set) var claims: [Claim] = []
    package internal(set) var blocks: [Block] = []
    package private(set) var now: UInt64 = 0
    /// The user who sends the changes; empty without authentication.
    var user: Text = []
    /// Whether claims are being converted to new normalisation steps. Meanwhile only the end of a lease ends a claim.
    var isConverting = false
    private var results: [String: (changes: [Change], result: Result<[Claim], Rejection>)] = [:]

    package init(_ rules: Rules) { self.rules = rules }

    private var spelling: NameSpelling { rules.spelling }

    // MARK: Events

    package mutating func pass(to time: UInt64) {
        now = max(now, time)
        claims.removeAll { $0.end <= now }
        blocks.removeAll { $0.end <= now }
    }

    package mutating func end(lease: Int64) { for claim in claims where claim.lease == lease { release(claim) } }

    /// Changes the rules. No owner may lose a name by that.
    package mutating func change(to next: Rules) throws(Rejection) {
        for (place, claim) in claims.enumerated() where next.spelling != spelling {
            guard next.spelling.same(claim.name) != nil,
                !claims[..<place].contains(where: { next.spelling.collide($0.name, claim.name) })
            else { throw .exists }
        }
        rules = next
    }

    /// Applies all changes or none. A retry gets the first result, if that was a success or the error that the name is
    /// taken.
    ///
    /// - Parameter token: the fencing token for claims that get a new owner.
    package mutating func apply(_ changes: [Change], token: Int64, id: String? = nil) -> Result<[Claim], Rejection> {
        if let id, let known = results[id] { return known.changes == changes ? known.result : .failure(.mismatch) }
        guard changes.allSatisfy(isAllowed) else { return .failure(.policyRejected) }
        var (next, result) = (self, Result<[Claim], Rejection>.success([]))
        do throws(Rejection) {
            var made: [Claim] = []
            for change in changes { if let claim = try next.apply(change, token: token) { made.append(claim) } }
            (self, result) = (next, .success(made))
        } catch {
            guard error == .taken else { return .failure(error) }
            result = .failure(error)
        }
        if let id { results[id] = (changes, result) }
        return result
    }

    // MARK: Queries

    package func claim(of name: Text) -> Claim? { claims.first { spelling.same($0.name) == spelling.same(name) } }

    package func lookalike(of name: Text) -> Claim? {
        claims.first { spelling.same($0.name) != spelling.same(name) && spelling.collide($0.name, name) }
    }

    /// The blocks that apply to a name. A quarantine covers the names that its claim covered; a block covers every
    /// spelling.
    package func blocks(covering name: Text) -> [Block] {
        blocks.filter {
            $0.owner.isEmpty ? spelling.collide(name, withAnySpellingOf: $0.name) : spelling.collide($0.name, name)
        }
    }

    package func mayBeClaimed(_ name: Text) -> Bool {
        spelling.same(name)?.count ?? 0 >= rules.bytesMin && spelling.isFit(name)
            && !rules.reserved.contains { spelling.collide(name, withAnySpellingOf: $0) }
    }

    private func isAllowed(_ change: Change) -> Bool {
        switch change.action {
        case .claim: mayBeClaimed(change.name)
        case .rename(let name): spelling.same(change.name) != nil && mayBeClaimed(name)
        case .unblock: true
        default: spelling.same(change.name) != nil
        }
    }

    // MARK: Changes

    private mutating func apply(_ change: Change, token: Int64) throws(Rejection) -> Claim? {
        var next = change
        switch change.action {
        case .claim, .restore: return try claim(change, token: token)
        case .claimFree(let others):
            let free = ([change.name] + others).first {
                claim(of: $0) == nil && lookalike(of: $0) == nil && blocks(covering: $0).isEmpty
            }
            guard let free else { throw .taken }
            next.name = free
            return try claim(next, token: token)
        case .confirm:
            var claim = try own(change)
            (claim.lease, claim.end) = (change.lease, end(in: change.time))
            return store(claim)
        case .release: release(try own(change))
        case .rename(let name):
            let old = try own(change)
            if spelling.same(name) != spelling.same(old.name) { release(old) }
            next.name = name
            return try claim(next, token: token, renaming: old)
        case .transfer(let receiver): return try transfer(own(change), to: receiver, token: token)
        case .block:
            blocks.append(Block(name: change.name, owner: change.owner, end: end(in: change.time)))
        case .unblock:
            let own = blocks.filter { isOf(change.name, $0) }
            guard !own.isEmpty else { throw .notFound }
            blocks.removeAll { own.contains($0) && ($0.owner.isEmpty || !own.contains(where: \.owner.isEmpty)) }
        }
        return nil
    }

    private mutating func claim(_ change: Change, token: Int64, renaming old: Claim? = nil) throws(Rejection) -> Claim {
        if change.action != .restore { try checkUser(change.owner) }
        let current = claim(of: change.name)
        guard current?.owner ?? change.owner == change.owner, lookalike(of: change.name) == nil else { throw .taken }
        // An owner may keep a blocked name, but may not change to a spelling that a further block covers.
        let known = current.map { blocks(covering: $0.name) } ?? []
        guard blocks(covering: change.name).allSatisfy({ $0.owner == change.owner || known.contains($0) }) else {
            throw .quarantined
        }
        if current == nil, old == nil, change.action != .restore {
            try checkRoom(for: change.owner)
            guard rules.claimsMax == 0 || claims.count < rules.claimsMax else { throw .limit }
        }
        if let current, spelling.looks(current.name) != spelling.looks(change.name) { quarantine(current) }
        var claim = current ?? old ?? Claim(name: [], owner: change.owner, token: token)
        (claim.name, claim.token) = (change.name, current?.token ?? token)
        claim.metadata = change.metadata ?? claim.metadata
        // A permanent claim stays permanent. A rename changes only the terms that it names, a reservation only extends
        // the time, and any other claim replaces all terms.
        guard current == nil || claim.lease != 0 || claim.end != .max else { return store(claim) }
        if let old {
            guard old.lease == claim.lease || (old.lease == 0 && old.end == .max) else { throw .exists }
            claim.lease = change.lease == 0 ? old.lease : change.lease
            claim.end = change.time == 0 ? max(old.end, claim.end) : end(in: change.time)
        } else if current != nil, change.time != 0 {
            (claim.lease, claim.end) = (
                change.lease == 0 ? claim.lease : change.lease, max(claim.end, end(in: change.time))
            )
        } else {
            (claim.lease, claim.end) = (change.lease, end(in: change.time))
        }
        return store(claim)
    }

    private mutating func transfer(_ claim: Claim, to receiver: Text, token: Int64) throws(Rejection) -> Claim {
        guard receiver != claim.owner else { return claim }
        try checkUser(receiver)
        if rules.ownersAreUsers, !user.isEmpty, claim.lease != 0 { throw .notOwner }
        try checkRoom(for: receiver)
        var claim = claim
        (claim.owner, claim.token) = (receiver, token)
        passQuarantines(to: claim)
        return store(claim)
    }

    private func own(_ change: Change) throws(Rejection) -> Claim {
        try checkUser(change.owner)
        guard let claim = claim(of: change.name) else { throw .notFound }
        guard claim.owner == change.owner else { throw .notOwner }
        guard change.token == 0 || change.token == claim.token else { throw .staleToken }
        return claim
    }

    private func checkUser(_ owner: Text) throws(Rejection) {
        if rules.ownersAreUsers, !user.isEmpty, user != owner, user != Array("root".utf8) {
            throw .notOwner
        }
    }

    private func checkRoom(for owner: Text) throws(Rejection) {
        if rules.claimsPerOwnerMax > 0, claims.count(where: { $0.owner == owner }) >= rules.claimsPerOwnerMax {
            throw .limit
        }
    }

    private mutating func store(_ claim: Claim) -> Claim {
        let old = self.claim(of: claim.name)
        claims = claims.filter { $0 != old } + [claim]
        return claim
    }

    private mutating func release(_ claim: Claim) {
        claims.removeAll { $0 == claim }
        quarantine(claim)
    }

    /// Transfers the quarantines that collide with the claim to its owner, who could otherwise not claim the name
    /// again.
    private mutating func passQuarantines(to claim: Claim) {
        for place in blocks.indices where !isConverting && !blocks[place].owner.isEmpty {
            if spelling.collide(blocks[place].name, claim.name) { blocks[place].owner = claim.owner }
        }
    }

    private mutating func quarantine(_ claim: Claim) {
        passQuarantines(to: claim)
        guard rules.quarantine > 0 else { return }
        blocks.append(Block(name: claim.name, owner: claim.owner, end: now + rules.quarantine))
    }

    private func isOf(_ name: Text, _ block: Block) -> Bool {
        spelling.same(block.name) ?? block.name == spelling.same(name) ?? name
    }

    private func end(in time: UInt64) -> UInt64 { time == 0 ? .max : now + time }
}
