internal import MVCC

/// The stages of an erasure that change keys of the registries.
extension RegistryView {
    /// The changes of one piece.
    func erasing(_ pending: inout PendingErasure, _ left: inout Int) -> [MVCC.Operation] {
        var draft = ClaimChanges(self)
        let began = pending.revision
        switch pending.stage {
        case .hiddenKeys: return finishingSweep(&pending)
        case .blocks:
            visit(Topic.audit.messages, &pending, &left) { record in
                record.created > began ? nil : draft.hideBlocks(releasedIn: TopicMessage(record, of: .audit))
            }
        case .quarantines:
            // A change of the steps moves blocks, also to keys that were visited.
            if let name = ClaimName(ofKey: pending.cursor),
                self[ClaimName.namespaceKey(name.namespace)]?.modified ?? .zero > pending.mark
            {
                pending.cursor = ClaimName.blocks(in: name.namespace)
            }
            pending.mark = store.revision
            visit(.prefix(ClaimName.root + "b/".utf8), &pending, &left) { block in
                ClaimName(ofKey: block.key).map { draft.hide($0, isReleased: false) } ?? 0
            }
        case .ends: visit(.prefix(ClaimName.root + "d/".utf8), &pending, &left) { draft.clear(dueKey: $0.key) }
        case .journal:
            visit(Topic.audit.messages, &pending, &left) { record in
                record.created > began ? nil : draft.maskReleasedNames(in: record)
            }
        case .lastRevision, .registryHistory, .results, .audit, .done: break
        }
        return draft.operations
    }

    /// Visits keys from the cursor on, and advances it.
    ///
    /// - Parameter body: returns the cost of its work, or nil to end the stage.
    private func visit(
        _ range: KeyRange, _ pending: inout PendingErasure, _ left: inout Int, _ body: (KeyValue) -> Int?
    ) {
        var next: [UInt8]?
        store.scan(range.from(pending.cursor)) { key, value in
            guard left > 0 else {
                next = Array(key)
                return false
            }
            guard let cost = self[Array(key)].flatMap(body) else { return false }
            left -= 1 + cost + value.count / 256
            return true
        }
        pending.advance(to: next)
    }

    /// Each sweep is finished once. A busy topic may begin its next one at any time.
    private func finishingSweep(_ pending: inout PendingErasure) -> [MVCC.Operation] {
        var found: Sweep?
        store.scan(KeyRange.prefix(HiddenKeys.records).from(pending.cursor)) { key, _ in
            found = Sweep(named: Array(key.dropFirst(Sweep.root.count)))
            return false
        }
        let changes = found?.changes(in: self) ?? []
        pending.advance(to: found.map { changes.last == $0.deletion ? $0.key + [0] : $0.key })
        return changes
    }
}

extension KeyRange {
    fileprivate func from(_ cursor: [UInt8]) -> KeyRange { contains(cursor) ? KeyRange(key: cursor, end: end) : self }
}

/// Each of these returns the cost of its work.
extension ClaimChanges {
    /// Hides the blocks of the names that a record of the registry journal shows as released. A block does not record
    /// its owner, so all other blocks count as words that the operator chose, and stay readable.
    fileprivate mutating func hideBlocks(releasedIn record: TopicMessage) -> Int {
        let payload = Array(record.payload)
        return AuditRecord.keys(in: payload).reduce(0) { cost, key in
            guard !key.isSubject, let name = ClaimName(claimKey: SystemKeyspace.prefix + payload[key.range]) else {
                return cost
            }
            return cost + 2 + (self[name.blockKey] != nil && claim(name) == nil ? hide(name, isReleased: true) : 0)
        }
    }

    /// Replaces the quarantines under a form by hidden ones, and the blocks too if the name was released.
    fileprivate mutating func hide(_ name: ClaimName, isReleased: Bool) -> Int {
        guard !ClaimName.isHidden(name.value), let policy = try? registry.namespace(name.namespace).policy else {
            return 0
        }
        let reasons = block(name)?.reasons ?? []
        // This drops the reasons that have ended.
        set(name, ClaimBlock(reasons))
        guard isReleased || reasons.contains(where: { !$0.formerOwner.isEmpty }) else { return 2 }
        let own = reasons.map { $0.name.isEmpty ? [name.value] : policy.forms(of: $0, under: name.value) }
        var released = zip(reasons, own).filter { !$0.0.formerOwner.isEmpty }.map { $0.1[0] }
        if isReleased { released.append(name.value) }
        for (reason, forms) in zip(reasons, own) where released.contains(forms[0]) {
            remove(reason, from: [name.value] + forms, of: name)
            add(reason.hidden(under: forms, of: name), of: name, policy)
        }
        return 16 * reasons.count
    }

    /// Deletes a key of the index of ends if it is due, or if its block ends at another time. A claim or block that has
    /// ended is deleted too.
    fileprivate mutating func clear(dueKey key: [UInt8]) -> Int {
        guard let namespace = ClaimName.namespace(ofDueKey: key) else { return 0 }
        let name = ClaimName(ofDue: key, in: namespace)
        if ClaimName.due(.claim, in: namespace, by: registry.time).contains(key) {
            self[key] = nil
            if record(name)?.isOver(at: registry.time) == true { set(name, nil as ClaimRecord?) }
            return 8
        }
        guard ClaimName.due(.block, in: namespace, by: .max - 1).contains(key) else { return 0 }
        let current = block(name)
        if current == nil { set(name, nil as ClaimBlock?) }
        if current.map({ name.dueKey($0.until, .block) }) != key { self[key] = nil }
        return 4
    }

    /// Overwrites the name in each key of the record that no longer exists. The record keeps its offset, its size and its namespace.
    fileprivate mutating func maskReleasedNames(in record: KeyValue) -> Int {
        let start = TopicMessage(record, of: .audit).payload.startIndex
        let (payload, keys) = (Array(record.value[start...]), AuditRecord.keys(in: Array(record.value[start...])))
        var value = record.value
        for (_, range) in keys {
            let key = SystemKeyspace.prefix + payload[range]
            guard let name = ClaimName(ofKey: key), registry.store.count(KeyRange(key: key)) == 0 else { continue }
            for place in range.suffix(name.value.count) { value[start + place] = UInt8(ascii: "*") }
        }
        if value != record.value { self[record.key] = Kept(value: value) }
        return keys.count + 2
    }
}
