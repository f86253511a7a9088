"""The rows. Each group is a function that yields comparisons, and does nothing else but discard clusters."""

from . import bulk, calls, members, messages, waits

# ZooKeeper is kept for the whole run, because of its warm-up. So the rows that leave much data in it come late.
GROUPS = [
    calls.commands_alone, calls.keys, calls.locks, calls.counters, calls.claims, calls.single_calls, calls.watches,
    members.single_put, members.claim, members.renewals, members.follower_down, waits.elections, waits.partitions,
    waits.failover, waits.start, calls.commands_with_tls, members.deployed, members.backup, bulk.large_values,
    bulk.prefixes, bulk.feeds_and_copies, messages.topics, messages.busy_host, messages.queues, bulk.large_prefix,
    bulk.names, waits.many_partitions,
]
