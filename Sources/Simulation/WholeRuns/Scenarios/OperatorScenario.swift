/// Commands that the operator runs on spare clusters, beside the plan. No fault hits those, so each result is known exactly.
enum OperatorScenario: String, CaseIterable, Sendable {
    case makeMirror = "make-mirror-steps"
    case mirror = "mirror-steps"
    case migrate = "migrate-steps"
    case relay = "relay-steps"
    case restore = "restore-steps"
    case members = "member-steps"
}
