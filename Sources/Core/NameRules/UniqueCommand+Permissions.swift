internal import MVCC
package import Registries
internal import TopicRules

extension UniqueCommand {
    /// The first key that the command affects.
    package var subject: [UInt8] {
        switch self {
        case .change(let steps), .submit(let steps, _): steps.first?.name.claimKey ?? ClaimName.root
        case .allocate(let sequence, _): ClaimName.sequenceKey(sequence)
        case .define(let definition), .redefine(let definition, _): ClaimName.namespaceKey(definition.name)
        case .update(let update): ClaimName.namespaceKey(update.name)
        case .standStill(let namespace, _), .index(let namespace, _, _), .resume(let namespace, _),
            .convert(let namespace, _),
            .remove(let namespace, _):
            ClaimName.namespaceKey(namespace)
        }
    }

    /// The claims of a namespace have one prefix and its blocks another, so a role can get permission for either.
    package func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        switch self {
        case .change(let steps): steps.allSatisfy { $0.allEffects(permitted) }
        case .submit(let steps, let topic):
            steps.allSatisfy { $0.allEffects(permitted) } && permitted(.writes(KeyRange(key: topic.messages.key)))
        case .define, .update, .redefine, .resume, .convert, .standStill, .index, .allocate:
            permitted(.writes(KeyRange(key: subject)))
        case .remove(let namespace, _):
            [
                KeyRange(key: subject), .prefix(ClaimName.claims(in: namespace)),
                .prefix(ClaimName.blocks(in: namespace)),
            ]
            .allSatisfy { permitted(.writes($0)) }
        }
    }
}

extension ClaimStep {
    fileprivate func allEffects(_ permitted: (KeyAccess) -> Bool) -> Bool {
        // Only a user who may change the rules may bypass them.
        if options.contains(.restores), !permitted(.writes(KeyRange(key: ClaimName.namespaceKey(name.namespace)))) {
            return false
        }
        return switch action {
        case .claim(_, let terms, _), .confirm(let terms):
            permitted(.writes(KeyRange(key: name.claimKey)))
                && (terms.lease == .none || permitted(.attaches(terms.lease)))
        case .claimFree(let others, let terms, _):
            ([name.value] + others).allSatisfy {
                permitted(.writes(KeyRange(key: ClaimName(name.namespace, $0).claimKey)))
            } && (terms.lease == .none || permitted(.attaches(terms.lease)))
        case .release, .transfer: permitted(.writes(KeyRange(key: name.claimKey)))
        case .rename(let value, _, let terms, _):
            permitted(.writes(KeyRange(key: name.claimKey)))
                && permitted(.writes(KeyRange(key: ClaimName(name.namespace, value).claimKey)))
                && (terms.lease == .none || permitted(.attaches(terms.lease)))
        case .block, .blockAsWritten, .unblock: permitted(.writes(KeyRange(key: name.blockKey)))
        }
    }
}
