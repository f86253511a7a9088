internal import Workloads

/// What a client of ``CommandWorkload`` does in one turn, and the commands and flags that this runs and checks.
struct CommandStep: Sendable {
    private typealias Draw = @Sendable (CommandWorkload, Worker) -> CommandLineCall

    /// How often it is drawn, compared with the others.
    let weight: Int
    let needsRoot: Bool
    /// Uses of ``CommandCoverage``. Any of them may be the ``CommandGoal``.
    let declared: [String]
    let run: @Sendable (CommandWorkload, Worker) async throws -> Void

    var savesSnapshot: Bool { declared.contains("snapshot save") }

    /// - Parameter lines: each has a command, and flags of it.
    private init(
        _ weight: Int, needsRoot: Bool = false, _ lines: String,
        run: @escaping @Sendable (CommandWorkload, Worker) async throws -> Void
    ) {
        (self.weight, self.needsRoot, self.run) = (weight, needsRoot, run)
        declared = lines.split { $0 == ";" || $0 == "\n" }.flatMap {
            CommandCoverage.uses(in: $0.split(separator: " ").map(String.init))
        }
    }

    private static func call(_ weight: Int, needsRoot: Bool = false, _ lines: String, _ draw: @escaping Draw) -> Self {
        Self(weight, needsRoot: needsRoot, lines) { workload, worker in
            try await workload.run(worker.redraw { draw(workload, $0) }, worker)
        }
    }

    private static func script(
        _ weight: Int, needsRoot: Bool = false, _ lines: String,
        _ run: @escaping @Sendable (CommandScript) async throws -> Void
    ) -> Self {
        Self(weight, needsRoot: needsRoot, lines) { try await run(CommandScript($0, $1)) }
    }

    static let all = keys + registries + programs + administration

    private static let keys: [Self] = [
        call(
            20,
            """
            get --prefix --from-key --limit --rev --sort-by --order --keys-only --print-value-only --count-only \
            --consistency --hex --base64 --print-hex
            """
        ) { $0.get($1) },
        call(20, "put --lease --prev-kv --ignore-value --ignore-lease") { $0.put($1) },
        script(1, "put --ttl") { try await $0.putWithTimeToLive() },
        script(2, "add --by --min --max --request-id") { try await $0.addToCounter() },
        call(5, "del --prefix --prev-kv --range") { $0.delete($1) },
        Self(1, "del --from-key") { try await $0.deleteLastKeys($1) },
        call(10, "cas --expect --missing --rev --lease") { $0.compareAndSet($1) },
        call(5, "txn") { $0.transaction($1) },
        call(3, "txn --interactive") { $0.transaction($1, isInteractive: true) },
        Self(
            16,
            """
            put --request-id; del --request-id; cas --request-id; txn --request-id; topic publish --request-id
            unique claim --request-id; outcome
            """
        ) { try await $0.repeatWrite($1) },
        call(20, "lease grant --id; lease revoke; lease keep-alive --once; lease timetolive") { $0.onLeases($1) },
        script(2, "lease keep-alive") { try await $0.keepLeaseAlive() },
        call(
            8, "lease list; lease timetolive --keys; unique list --prefix --owner --limit; alarm list; auth status"
        ) { $0.list($1) },
        Self(6, "watch --prefix --from-key --rev --prev-kv --progress-notify") { try await $0.watch($1) },
        Self(4, "elect --ttl --observe") { try await $0.elect($1) },
        Self(5, "lock --shared --permits --wait --label --ttl --who --list --clear") { try await $0.useHeldLock($1) },
        Self(4, "") { try await $0.writeUnderLock($1) },
        script(2, "lock --break") { try await $0.breakLock() },
        script(2, "lease revoke --now") { try await $0.revokeHolder() },
        script(1, "lease grant") { try await $0.writeUnderLease() },
    ]

    private static let registries: [Self] = [
        call(
            22,
            """
            unique claim --for --confirm --lease --metadata; unique get; unique check; unique release
            unique transfer; unique rename
            """
        ) { $0.onNames($1) },
        Self(10, "topic publish --lines") { try await $0.useTopic($1) },
        Self(5, "topic configure --messages --age; topic delete; topic reset --to") { try await $0.useTopic($1) },
        Self(12, "topic subscribe --from --consumer --at-most-once --limit --no-follow") { try await $0.useTopic($1) },
        Self(4, "topic subscribe") { try await $0.readWhilePublishing($1) },
        Self(2, "queue put; queue status") { try await $0.useQueue($1) },
        script(2, "topic configure --bytes; topic info; topic list; topic reset --forget") {
            try await $0.configureTopic()
        },
        script(
            2,
            """
            partition configure --partitions --boundaries --assignor --approval --moves-max --pause --cordon --drain \
            --pins --uncordon --undrain --unpin --standbys --note
            partition show; partition list; partition remove
            """
        ) { try await $0.configureGroup() },
        script(2, "partition evict") { try await $0.evictMember() },
        script(1, "partition configure --balance --split --round") { try await $0.balanceByLoad() },
        script(
            2,
            """
            partition plan; partition diff; partition approve --note; partition reject --note
            partition rollback --note; partition table --rev
            """
        ) { try await $0.decidePlan() },
        script(
            2,
            """
            unique configure --steps --allowed --bytes-min --bytes-max --reserved --unreserve --claims-max \
            --claims-per-owner-max --quarantine --hide-owners --owners-are-users --index-owners --dry-run
            unique namespaces
            """
        ) { try await $0.configureNamespace() },
        script(1, "unique claim --and --put") { try await $0.claimSeveralNames() },
        script(1, "unique remove --force") { try await $0.claimAddress() },
        script(1, "unique import --dry-run; unique export; unique block; unique unblock; unique blocks") {
            try await $0.copyNamespace()
        },
        script(2, "unique import --columns --header --separator --no-quotes --verbatim --encoding") {
            try await $0.importTable()
        },
        script(1, "unique import --keep-rules; unique block --for") { try await $0.importByOtherRules() },
        script(1, "unique export") { try await $0.copyClaims() },
        script(2, "topic reset") { try await $0.resetRunningConsumer() },
        script(2, "topic publish") { try await $0.publishManyLines() },
        script(2, "topic subscribe --consumer") { try await $0.stopSubscriber() },
        script(1, "unique allocate --count --request-id") { try await $0.allocateNumbers() },
        script(2, "queue list; queue status --own-ids; queue retry --own-ids; queue discard --own-ids") {
            try await $0.repairQueue()
        },
        script(1, "feed list; feed delete") { try await $0.removeFeed() },
        script(1, "service list") { try await $0.listServices() },
    ]

    /// ``ProgramWorkload`` has the flags for stops, health checks and delays.
    private static let programs: [Self] = [
        script(3, "queue put --request-id; queue work --attempts --retry-delay --limit --own-ids") {
            try await $0.workOnQueue()
        },
        script(3, "feed follow --prefix --from-key --batch") { try await $0.followFeed() },
        script(2, "feed verify") { try await $0.verifyFeed() },
        script(3, "topic consume --batch --group --partitions --key-field --key-optional") {
            try await $0.consumeTopic()
        },
        script(1, "topic consume --member --metadata") { try await $0.consumeTopic() },
        script(2, "partition join --zone --weight; partition members; partition explain --key; partition diff --since")
        {
            try await $0.joinGroup()
        },
        script(2, "lock --etcd --min-hold") { try await $0.runUnderLock() },
        script(3, "lock --and --output") { try await $0.storeOutput() },
        script(2, "lock --max-hold; elect --max-hold") { try await $0.limitHold() },
        script(2, "service register --keep-running") { try await $0.registerService() },
        script(1, "elect --listen") { try await $0.lead() },
        script(2, "watch") { try await $0.watchWithProgram() },
    ]

    private static let administration: [Self] = [
        call(
            7, needsRoot: true,
            """
            compaction; role add; role grant-permission --prefix --from-key
            role revoke-permission --prefix --from-key; quota set --keys --bytes --writes
            """
        ) { $0.administer($1) },
        Self(2, needsRoot: true, "snapshot save --timeout --dial-timeout --ignore-alarm --rescue --recipient") {
            try await $0.saveSnapshot($1)
        },
        script(
            1, needsRoot: true,
            "quota set prefix --watchers; quota set user; quota list; quota delete prefix; quota delete user"
        ) { try await $0.setQuota() },
        script(1, needsRoot: true, "quota clear sequences") { try await $0.clearSequence() },
        script(
            2, needsRoot: true,
            "audit show --since --limit --exact --access --json; audit configure --keep --size --values; audit ranges; audit disable"
        ) {
            try await $0.audit()
        },
        script(1, needsRoot: true, "alarm disarm --force") { try await $0.disarm() },
        script(
            4, needsRoot: true,
            """
            role grant-permission --tenant --queue --feed --consume --topic --lock --namespace --group --fence
            role revoke-permission --tenant --queue --feed --consume --topic --lock --namespace --group --fence
            role get; role list; role delete; user add --no-password; user get --detail; user list; user delete
            user grant-role; user revoke-role
            """
        ) { try await $0.manageUser() },
        script(
            2, needsRoot: true,
            "user add --new-user-password --interactive; user passwd --new-user-password --interactive"
        ) { try await $0.changePassword() },
        script(5, needsRoot: true, "") { try await $0.grantAsPrinted() },
        script(2, needsRoot: true, "auth enable --add-root; auth disable") { try await $0.repeatAuthentication() },
        call(
            8, needsRoot: true,
            """
            endpoint status --cluster; endpoint health --cluster; endpoint hashkv --cluster --rev
            defrag --cluster --data-dir
            """
        ) { $0.survey($1) },
        call(3, needsRoot: true, "check --mirror; top --once") { $0.diagnose($1) },
        script(1, "member list") { try await $0.listMembers() },
        call(3, "help; completion bash; completion zsh; completion fish; version") { $0.explain($1) },
    ]
}
