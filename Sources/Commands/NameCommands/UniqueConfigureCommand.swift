package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `unique configure`: creates a namespace or changes its policy.
package struct UniqueConfigureCommand: CheckingCommand {
    private static let steps = Flag(
        "steps", .names("STEP,…"),
        "how names are normalized before they are compared: unicode, lookalike, trim, ascii-lowercase, email, email-without-tag, email-without-dots"
    )
    private static let allowed = Flag(
        "allowed", .text("CHARACTERS"),
        "allowed ASCII characters, such as a-z0-9._-; with the step unicode also scripts, as in Latin,Greek,0-9._-; \"\" allows all"
    )
    private static let bytesMin = Flag(
        "bytes-min", .number(in: 1...512), "minimum length of a name in bytes (default: 1)")
    private static let bytesMax = Flag(
        "bytes-max", .number(in: 1...512), "maximum length of a name in bytes, up to 512 (default: 512)")
    private static let reserved = Flag(
        "reserved", .names("NAME,…"), "add names that cannot be claimed; \"\" removes all")
    private static let unreserved = Flag("unreserve", .names("NAME,…"), "remove these reserved names")
    private static let claimsMax = Flag(
        "claims-max", .number(in: 0...Int.max), "maximum number of claimed names; 0 removes the limit")
    private static let claimsPerOwnerMax = Flag(
        "claims-per-owner-max", .number(in: 0...1_000),
        "maximum number of names per owner, up to 1000; 0 removes the limit; requires --index-owners")
    private static let quarantine = Flag(
        "quarantine", .timeLimit, "for this time, only its former owner can claim a released name; 0s disables")
    private static let hidesOwners = Flag(
        "hide-owners", "show the owner of a name only to users that may change the rules, and not in errors")
    private static let ownersAreUsers = Flag(
        "owners-are-users", "with authentication, users claim names only for themselves")
    private static let indexesOwners = Flag(
        "index-owners", "index names by owner, so that they can be listed and limited; set it before the first claim")
    private static let isRehearsal = Flag("dry-run", "change nothing, and print the names that would conflict")

    static let entry = CommandEntry(
        "configure", ["NAMESPACE"], "create a namespace, or change its rules",
        details: """
            Rules that are not given do not change. A change that would make two claimed names equal is rejected. Non-ASCII characters are normalized only with the step unicode.
            """,
        flags: [
            steps, allowed, bytesMin, bytesMax, reserved, unreserved, claimsMax, claimsPerOwnerMax, quarantine,
            hidesOwners,
            ownersAreUsers, indexesOwners, isRehearsal,
        ],
        examples: [
            .init(
                "unique configure users --steps unicode,lookalike --reserved admin",
                "user names: those that look the same have one owner"),
            .init(
                "unique configure mail --steps trim,email --quarantine 30d",
                "email addresses, in any case; a released one is in quarantine for 30 days"),
            .init("unique configure users --steps trim --dry-run", "check a change before you make it"),
        ]
    ) { line throws(UsageError) in try UniqueConfigureCommand(line) }

    let namespace: String
    let isRehearsal: Bool
    private var request = UpdateNamespaceRequest()

    package var changesData: Bool { !isRehearsal }

    init(_ line: ParsedArguments) throws(UsageError) {
        namespace = line.words[0]
        isRehearsal = try line.has(Self.isRehearsal)
        let (steps, reserved) = (try line.value(of: Self.steps), try line.value(of: Self.reserved))
        let (allowed, quarantine) = (try line.value(of: Self.allowed), try line.value(of: Self.quarantine))
        let (least, most) = (try line.value(of: Self.bytesMin), try line.value(of: Self.bytesMax))
        let (all, own) = (try line.value(of: Self.claimsMax), try line.value(of: Self.claimsPerOwnerMax))
        let (isHiding, areUsers) = (try line.value(of: Self.hidesOwners), try line.value(of: Self.ownersAreUsers))
        let isIndexing = try line.value(of: Self.indexesOwners)
        let unreserved = try line.value(of: Self.unreserved) ?? []
        if let word = reserved?.first(where: unreserved.contains) {
            throw line.problem("\(UsageError.quoted(word)) is both in --reserved and in --unreserve")
        }
        var given = NamePolicy()
        given.steps = steps ?? given.steps
        given.allowed = allowed ?? given.allowed
        given.bytesMin = least ?? 0
        given.bytesMax = most ?? given.bytesMax
        var seen = Set<[UInt8]>()
        given.reserved = (reserved ?? []).filter { seen.insert(Array($0.utf8)).inserted }
        given.claimsMax = all == 0 ? nil : all
        given.claimsPerOwnerMax = own == 0 ? nil : own
        given.quarantine = quarantine ?? given.quarantine
        given.hidesOwners = isHiding == true
        given.ownersAreUsers = areUsers == true
        given.indexesOwners = isIndexing == true
        (request.namespace, request.dryRun) = (given.message(namespace, version: 0), isRehearsal)
        request.unreserve = unreserved
        let cleared: KeyValuePairs<String, Bool> = [
            "steps": steps == [], "allowed": allowed == "", "reserved": reserved == [], "claims_max": all == 0,
            "claims_per_owner_max": own == 0, "quarantine_milliseconds": quarantine == .zero,
            "hides_owners": isHiding == false, "owners_are_users": areUsers == false,
            "indexes_owners": isIndexing == false,
        ]
        request.clear = cleared.filter(\.value).map(\.key)
    }

    private func apply(to names: UniqueNames, _ context: CommandContext) async throws -> NamePolicyEffect {
        defer { context.showProgress("") }
        let steps = request.namespace?.steps ?? []
        let known = steps.isEmpty && !request.clear.contains("steps") ? nil : try await names.definition()
        if let known, Set(known.policy.steps) != Set(steps) {
            context.showProgress("comparing \(known.claims) names by the new rules")
        }
        return try await names.update(request, known: known)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let effect = try await context.withClient { try await apply(to: $0.uniqueNames(in: namespace), context) }
        let moved = effect.moved == 1 ? "1 name" : "\(effect.moved) names"
        var lines = Lines(isRehearsal ? "the normalized form of \(moved) would change" : "OK")
        if !isRehearsal, effect.moved > 0 { lines.add("the normalized form of \(moved) has changed") }
        for (value, reason) in zip(effect.conflicts, effect.reasons) {
            lines.add("conflict: \(VisibleText.cell(value))")
            if !reason.isEmpty { lines.add("  \(VisibleText.cell(reason))") }
        }
        if effect.unlistedConflicts > 0 { lines.add("and \(effect.unlistedConflicts) further conflicts") }
        try context.show(
            lines,
            json: .members([
                "version": .number(effect.version), "moved": .number(effect.moved),
                "conflicts": .array(effect.conflicts.map { .text($0) }),
                "reasons": .array(effect.reasons.map { .text($0) }),
                "unlisted_conflicts": .number(effect.unlistedConflicts),
            ]),
            table: TextTable(
                ["version", "moved", "conflicts"],
                [["\(effect.version)", "\(effect.moved)", effect.conflicts.joined(separator: ", ")]]))
        return effect.conflicts.isEmpty ? .done : .failed
    }
}
