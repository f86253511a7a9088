import Testing

@testable import ClientCommands

/// Every command and flag of the first released commit, 0b02eb4, must still exist, because scripts use them.
@Suite struct ReleasedCommandsTests {
    /// The output of `holdfast help` at that commit. Never remove a line.
    private static let released = """
        get --consistency --count-only --from-key --keys-only --limit --prefix --print-value-only --rev
        put --lease --prev-kv
        del --from-key --prefix --prev-kv
        cas --expect --lease --missing --rev
        txn
        watch --from-key --prefix --prev-kv --rev
        lock --permits --shared --ttl --wait
        elect --observe --ttl
        lease grant --id
        lease revoke
        lease timetolive --keys
        lease list
        lease keep-alive --once
        topic publish --lines
        topic subscribe --consumer --from --limit --no-follow
        topic list
        topic info
        topic configure --age --bytes --messages
        topic delete
        unique claim --confirm --for --lease --metadata
        unique get
        unique list --limit --owner --prefix
        unique configure --allowed --bytes-max --bytes-min --claims-max --claims-per-owner-max --dry-run --hide-owners
        unique configure --index-owners --owners-are-users --quarantine --reserved --steps
        unique namespaces
        partition table --rev
        partition explain --key
        partition members
        partition plan
        partition diff --since
        partition approve --note
        partition reject --note
        partition rollback --note
        partition list
        partition show
        partition configure --approval --assignor --boundaries --cordon --drain --moves-max --note --partitions --pause
        partition configure --pins --standbys
        partition remove
        check
        endpoint status
        endpoint health
        member list
        member add --learner --peer-urls
        member remove
        member promote
        member update --peer-urls
        alarm list
        alarm disarm
        bench put --clients --connections --json --key-size --keys --rate --time --total --value-size
        bench range --clients
        bench txn --clients
        bench watch --clients
        bench lease --clients
        bench lock --clients
        bench claim --clients
        bench publish --clients
        auth enable
        auth disable
        auth status
        user add --interactive --new-user-password --no-password
        user passwd --interactive --new-user-password
        user delete
        user list
        user get --detail
        user grant-role
        user revoke-role
        role add
        role delete
        role list
        role get
        completion
        """

    private static let ofAll: Set = [
        "--base64", "--cacert", "--cert", "--cert-key", "--endpoints", "--hex", "--insecure-skip-tls-verify",
        "--password", "--timeout", "--user", "--write-out", "-w",
    ]

    @Test func `every released command has its flags`() throws {
        for line in Self.released.split(separator: "\n") {
            let words = line.split(separator: " ").map(String.init)
            var entries = CommandTable(others: []).commands
            var flags: [any FlagDescription] = []
            for name in words.prefix(while: { !$0.hasPrefix("-") }) {
                let entry = try #require(entries.first { $0.name == name }, "\(line)")
                flags += entry.flags
                entries = entry.commands
            }
            let missing = Set(words.filter { $0.hasPrefix("-") }).subtracting(flags.flatMap(\.spellings))
            #expect(missing.isEmpty, "\(line)")
        }
    }

    @Test func `the flags of all commands are there`() {
        #expect(Self.ofAll.subtracting(ClientOptions.flags.flatMap(\.spellings)).isEmpty)
    }
}
