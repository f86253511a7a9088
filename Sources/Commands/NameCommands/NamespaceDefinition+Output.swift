internal import CommandCore
internal import Holdfast
internal import JSON

extension NamespaceDefinition {
    /// The number of claims, followed by the settings, by the names of their flags.
    var rules: [(name: String, value: String)] {
        let rules: [(String, String?)] = [
            ("claims", "\(claims)"), ("steps", policy.steps.isEmpty ? nil : policy.steps.joined(separator: ",")),
            ("unicode-version", unicodeVersion),
            ("allowed", policy.allowed.isEmpty ? nil : policy.allowed),
            ("bytes-min", policy.bytesMin > 1 ? "\(policy.bytesMin)" : nil),
            ("bytes-max", policy.bytesMax.map { "\($0)" }),
            ("reserved", policy.reserved.isEmpty ? nil : policy.reserved.joined(separator: ",")),
            ("claims-max", policy.claimsMax.map { "\($0)" }),
            ("claims-per-owner-max", policy.claimsPerOwnerMax.map { "\($0)" }),
            ("quarantine", policy.quarantine == .zero ? nil : DurationText.exact(policy.quarantine)),
            ("hide-owners", policy.hidesOwners ? "true" : nil),
            ("owners-are-users", policy.ownersAreUsers ? "true" : nil),
            ("index-owners", policy.indexesOwners ? "true" : nil),
        ]
        return rules.compactMap { name, value in value.map { (name, $0) } }
    }

    var json: JSONValue {
        let rules = rules.dropFirst().map { rule in (name: rule.name, value: JSONValue.text(rule.value)) }
        return .object([("name", .text(name)), ("version", .number(version)), ("claims", .number(claims))] + rules)
    }
}
