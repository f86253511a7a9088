internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import ServiceCore

/// The steps of a client's request, with normalized values; or the error if a policy rejects it.
enum ClaimPlan {
    case steps([ClaimStep])
    case rejected(RegistryError)

    /// Uses the policies in `view`.
    init(_ changes: [ClaimChange], in view: StoreView) throws(RequestError) {
        guard (1...UniqueLimits.stepsMax).contains(changes.count) else {
            throw RequestError(.invalidArgument, "holdfast: a request can have 1 to \(UniqueLimits.stepsMax) changes")
        }
        var steps: [ClaimStep] = []
        var rejections: [RegistryError] = []
        var known: (name: String, namespace: UniqueNamespace)?
        for (place, change) in changes.enumerated() {
            try change.check()
            do throws(RegistryError) {
                if known?.name != change.namespace {
                    known = (change.namespace, try UniqueNamespace.find(change.namespace, in: view))
                }
                if let known { steps.append(try change.step(in: known.namespace)) }
            } catch {
                var rejection = error
                rejection.part = place + 1
                rejections.append(rejection)
            }
        }
        if var rejection = rejections.first {
            rejection.others = Array(rejections.dropFirst())
            self = .rejected(rejection)
        } else {
            self = .steps(steps)
        }
    }
}

extension UniqueNamespace {
    static func find(_ name: String, in view: StoreView) throws(RegistryError) -> Self {
        let name = Array(name.utf8)
        guard ClaimName.isNamespace(name), let kept = view.get(ClaimName.namespaceKey(name)) else {
            throw RegistryError(.notFound, "there is no namespace \(String(decoding: name, as: UTF8.self))")
        }
        return Self(kept.value)
    }

    /// The value as the policy compares it. With `admitted`, a value that the policy lets no client claim is rejected.
    func forms(of value: String, in namespace: String, admitted: Bool) throws(RegistryError) -> NameForms {
        do throws(NamingPolicy.Failure) {
            let written = Array(value.utf8)
            let forms = try policy.forms(of: written)
            if admitted { try policy.admit(written, as: forms) }
            return forms
        } catch {
            throw RegistryError(.policyRejected, "\(namespace)/\(value) \(error.reason)")
        }
    }
}

extension ClaimChange {
    /// Rejects values beyond the limits that apply with every policy.
    fileprivate func check() throws(RequestError) {
        func require(_ condition: Bool, _ rule: @autoclosure () -> String) throws(RequestError) {
            if !condition { throw RequestError(.invalidArgument, "holdfast: \(rule())") }
        }
        func isOwner(_ text: String) -> Bool {
            (1...UniqueLimits.ownerBytesMax).contains(text.utf8.count) && !text.utf8.contains(0)
        }
        let drawn = Int(drawnCharacters)
        try require(
            drawn == 0 || action == .claim && drawn <= RandomCode.charactersMax,
            "drawn_characters is for claims only, and at most \(RandomCode.charactersMax)")
        let lengths = action == .rename ? [value.utf8.count, newValue.utf8.count] : [value.utf8.count + drawn]
        try require(
            lengths.allSatisfy((1...UniqueLimits.valueBytesMax).contains),
            "a value must have 1 to \(UniqueLimits.valueBytesMax) bytes")
        let needsOwner = action != .block && action != .unblock
        try require(
            !needsOwner || isOwner(owner) && (action != .transfer || isOwner(newOwner)),
            "an owner must have 1 to \(UniqueLimits.ownerBytesMax) bytes, none of them zero")
        try require(
            metadata.count <= UniqueLimits.metadataBytesMax,
            "the metadata of a claim can have \(UniqueLimits.metadataBytesMax) bytes")
        try require(
            milliseconds <= UniqueLimits.millisecondsMax,
            "milliseconds must be at most \(UniqueLimits.millisecondsMax), or 0 for no limit")
        try require(Action.definedNumbers.contains(action.rawValue), "unknown action")
    }

    /// The key whose permissions apply to the request, also if a policy rejects the value.
    func subject(in view: StoreView) -> [UInt8] {
        let value = Array(value.utf8)
        let policy = (try? UniqueNamespace.find(namespace, in: view))?.policy
        let name = ClaimName(Array(namespace.utf8), (try? policy?.normalised(value)) ?? value)
        return [.block, .unblock, .quarantine].contains(action) ? name.blockKey : name.claimKey
    }

    /// Several random codes that the policy allows. When the entry is applied, the first free one is claimed.
    private func drawnStep(in policy: UniqueNamespace) throws(RegistryError) -> ClaimStep {
        var names: [NameForms] = []
        var rejection = RegistryError(.policyRejected, "the policy of \(namespace) allows no random code")
        for _ in 0..<UniqueLimits.drawsMax {
            do throws(RegistryError) {
                let code = value + RandomCode.draw(Int(drawnCharacters))
                names.append(try policy.forms(of: code, in: namespace, admitted: true))
            } catch {
                rejection = error
            }
        }
        // Only the first code of a step can have look-alike forms.
        let plain = names.filter(\.lookalikes.isEmpty)
        guard let first = plain.first ?? names.first else { throw rejection }
        let terms = ClaimStep.Terms(lease: LeaseID(lease), milliseconds: milliseconds)
        return step(first, in: policy, .claimFree(others: plain.dropFirst().map(\.value), terms, metadata: metadata))
    }

    fileprivate func step(in policy: UniqueNamespace) throws(RegistryError) -> ClaimStep {
        guard drawnCharacters == 0 else { return try drawnStep(in: policy) }
        var step = try namedStep(in: policy)
        if replacesMetadata { step.options.insert(.replacesMetadata) }
        if action == .restore { step.options.insert(.restores) }
        if case .block = step.action {
            step.action = .blockAsWritten(original: Array(value.utf8), milliseconds: milliseconds)
            if action == .block { step.owner = [] }
        }
        return step
    }

    private func namedStep(in policy: UniqueNamespace) throws(RegistryError) -> ClaimStep {
        // Allow unblocking a value that the current policy rejects, because it may have been blocked under other steps.
        if action == .unblock, (try? policy.policy.normalised(Array(value.utf8))) == nil {
            return step(NameForms(value: Array(value.utf8), lookalikes: []), in: policy, .unblock)
        }
        var name = try policy.forms(of: value, in: namespace, admitted: action == .claim)
        let terms = ClaimStep.Terms(lease: LeaseID(lease), milliseconds: milliseconds)
        switch action {
        case .claim, .restore:
            return step(name, in: policy, .claim(original: Array(value.utf8), terms, metadata: metadata))
        case .block, .quarantine: return step(name, in: policy, .block(milliseconds: milliseconds))
        case .unblock: return step(name, in: policy, .unblock)
        case .rename:
            let new = try policy.forms(of: newValue, in: namespace, admitted: true)
            name.lookalikes = new.lookalikes
            return step(
                name, in: policy, .rename(to: new.value, original: Array(newValue.utf8), terms, metadata: metadata))
        default:
            name.lookalikes = []
            let receiver = Array(newOwner.utf8)
            return step(
                name, in: policy,
                action == .confirm ? .confirm(terms) : action == .release ? .release : .transfer(to: receiver))
        }
    }

    private func step(_ name: NameForms, in policy: UniqueNamespace, _ action: ClaimStep.Action) -> ClaimStep {
        var step = ClaimStep(
            ClaimName(Array(namespace.utf8), name.value), policy: policy.version, owner: Array(owner.utf8),
            token: token, action)
        step.lookalikes = name.lookalikes
        return step
    }
}

/// Letters and digits for codes that people read to each other: lower case only, and none that look alike.
enum RandomCode {
    static let alphabet = Array("23456789abcdefghjkmnpqrstuvwxyz".utf8)

    static let charactersMax = 64

    /// An unpredictable code of this many characters, each with nearly five bits of entropy.
    static func draw(_ count: Int) -> String {
        var code: [UInt8] = []
        while code.count < count {
            code += SystemRandom.characters(of: alphabet, from: SystemRandom.bytes(count + 8))
        }
        return String(decoding: code.prefix(count), as: UTF8.self)
    }
}
