internal import Registries

/// Below ``OldFeature/nameRules`` there is no ``PolicyConversion``: the entries that change a policy list the new forms of the names.
extension ClaimChanges {
    /// Gives the claim of a value these look-alike forms, and extends its block to them.
    mutating func index(_ name: ClaimName, as lookalikes: [[UInt8]]) {
        if var record = claim(name) {
            record.lookalikes = lookalikes
            set(name, record)
        }
        if let block = block(name) { add(block, to: lookalikes, of: name) }
    }

    /// Moves claims and blocks to their new names. Claims that were released since the moves were planned may have left blocks.
    mutating func move(
        _ claims: [UniqueDefinition.Move], _ blocks: [UniqueDefinition.Move], in namespace: [UInt8]
    ) throws(RegistryError) {
        // Remove all old names first, because a new name can be the old one of another claim.
        var moved: [(name: ClaimName, record: ClaimRecord)] = []
        var blocks = blocks
        for move in claims {
            let name = ClaimName(namespace, move.from)
            guard let record = claim(name) else {
                blocks.append(move)
                continue
            }
            set(name, nil as ClaimRecord?)
            moved.append((ClaimName(namespace, move.to), record))
        }
        for (name, record) in moved {
            guard claim(name) == nil else {
                throw RegistryError(.exists, "two claims would have the name \(name)")
            }
            set(name, record)
        }
        var movedBlocks: [(name: ClaimName, block: ClaimBlock)] = []
        for move in blocks {
            let name = ClaimName(namespace, move.from)
            guard let block = block(name) else { continue }
            set(name, nil as ClaimBlock?)
            movedBlocks.append((ClaimName(namespace, move.to), block))
        }
        for (name, block) in movedBlocks { set(name, block.joined(with: self.block(name))) }
    }
}
