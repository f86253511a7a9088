"""The rows of the changelog that have no program here. Each key is a part of a row's first column."""

UPGRADE = "System/operations/upgrade.py"

# The file below Tests, and the text with which the test begins.
IN_OTHER_TESTS = {
    "below `Sources/HoldfastAPI`": ("System/applications/registries/suite.py", "def test_manual_clients("),
    "waits for a lock or an election": ("Member/ServicesTests/WaitingCallsTests.swift", "ends every wait`("),
    "the members run 0.3.0": (UPGRADE, "def test_two_releases_behind("),
    "to 0.4.0 is not finished": (UPGRADE, "def test_unfinished_upgrade_to_4fde6936("),
    "a client before the members": (UPGRADE, "def test_client_before_the_members("),
    "Swift's workers use etcd": ("System/python/queues.py", "def test_command_on_etcd("),
    "counting at one revision": ("Client/HoldfastTests/Applications/QueueSizeTests.swift", "over several pages`("),
    "runs 0.2.0 or older": (UPGRADE, "def test_older_peer_gets_a_message("),
    "a Helm release": ("System/packaging/helm/run", '*"set insecure=true"*'),
    "you install the chart again": ("System/packaging/helm/lifecycle.py", "def lost_all_volumes("),
    "the alerts of 0.3.0": ("System/operations/monitoring.py", "def test_alerts_and_dashboard("),
    "texts of `check`": (UPGRADE, "def test_dead_member_is_removed_below_the_floor("),
    "from the package": ("System/packaging/secure_cluster.py", "def test_page("),
    "`holdfast gateway`": ("Member/ServerTests/Forwarding/ForwardingTests.swift", '"--trusted-ca-file=/ca"'),
    "from a member with a CORRUPT alarm": ("System/etcd/files/check.py", "def corrupt_alarm("),
    "must keep their leases": ("System/promises/copies.py", "def test_leases_of_an_older_etcd_backup("),
    "under one name": ("System/operations/encrypted_backups.py", "def test_save_keeps_an_encrypted_file("),
    "from before `--backup-recipient`": ("System/operations/encrypted_backups.py",
                                         "def test_plain_files_are_encrypted("),
    "you run a mirror": (UPGRADE, "def test_positions_from_level_5_continue("),
    "you run `make-mirror`": ("System/promises/released.py", "def test_make_mirror_continues_at_the_rev("),
    "to exit at an outage": ("System/promises/make_mirror.py", "def test_waits_through_an_outage("),
    "an etcd has the topics": ("System/promises/copies.py", "def test_migrate_after_return_to_etcd("),
    "reaches a cluster below": (UPGRADE, "def test_copies_reject_a_cluster_below_the_floor("),
    "you run relays": ("System/promises/released.py", "def test_relay_continues_at_the_position("),
    "you use `--discovery-srv`": ("Commands/ClientCommandsTests/AsAskedTests.swift", "func `DNS cannot turn TLS off`("),
    "while you rebuild": ("System/python/restores.py", "def test_standby_at_a_rebuilt_site("),
    "endpoints of separate clusters": ("System/python/restores.py", "def test_endpoints_of_separate_clusters("),
    "`after=listing.revision`": ("System/python/cursors.py", "def test_mutations("),
    "`Condition.unchanged`": ("System/python/cursors.py", "def test_transactions("),
    "the pytest fixtures": ("System/python/deployed.py", "def test_fixtures_and_earlier_clients("),
    "talks to members of 0.3.0": ("System/python/simulated.py", "def test_old_member("),
    "one Python client takes locks": ("System/python/tokens.py", "def test_asking_counts("),
    "a block hands a write": ("System/python/handover.py", "def test_ways("),
    "a forked child writes after": ("System/python/deployed.py", "def test_fork_in_a_block("),
    "leaves an async generator": ("System/python/client.py", "def test_abandoned_generator("),
    "a task outlives its block": ("System/python/tokens.py", "def test_new_block_ignores_a_released_one("),
    "free-threaded Python": ("System/python/handover.py", "def test_ways("),
    "reads in a block that is lost": ("System/python/waits.py", "def test_reads_after_a_block("),
    "`fence_transaction` is given": ("System/python/databases.py", "def test_shared_locks("),
    "`cluster demo`": ("System/operations/cluster.py", "def test_demo("),
}

TOOLS = "of 0.3.0 only `holdfast` is built"
ONLY_TO_0_4_0 = "it is about a rolling upgrade from 0.3.0, which this release cannot make"

NOT_RUN = {
    "a library or a command of 0.3.0": "the fields are gone, and no program fails without them",
    "runs 0.3.0 below feature level 6": ONLY_TO_0_4_0,
    "`upgrade finish` with another release": ONLY_TO_0_4_0,
    "sized the store": "it changes an upper limit, at which no program fails",
    "more than 256 partitions": "the read would have to win a race with the leader's next entry",
    "below `\\0holdfast/`": "the read would have to win a race with the leader's next entries",
    "while they change quickly": "the history would have to be compacted between two pages of one command",
    "`CONFIG_PROC_CHILDREN`": "it needs another kernel",
    "the trait `Mutations`": TOOLS,
    "`CHAOS_MUTATION`": TOOLS,
    "`.ci/long`": TOOLS,
    "`.ci/package`": TOOLS,
    "the trait `Zoo`": TOOLS,
    "`simulate leases`": TOOLS,
    "runs of `chaos`": TOOLS,
}
