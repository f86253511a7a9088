"""Each message in a table of the page has a test, or a reason why it has none."""

import re

from page import RECIPES, find, follows, messages

from harness import ROOT, Lab, expect

# The file below Tests/System, and the test.
IN_OTHER_PARTS = {
    "is relative and has no data": ("operations/founding.py", "test_relative_directory"),
    "asks for a new cluster": ("operations/founding.py", "test_founded_once"),
    "has no data, and no file": ("operations/founding.py", "test_founded_once"),
    "would be a cluster of its own": ("operations/founding.py", "test_first_member_loses_its_disk"),
    "has format version": ("operations/upgrade.py", "test_new_directory_stops_released_programs"),
    "this release is too old for the cluster": ("operations/upgrade.py", "test_two_releases_behind"),
    "this needs feature level": ("operations/upgrade.py", "test_client_before_the_members"),
    "serves no clients below feature level": ("operations/upgrade.py", "test_dead_member_is_removed_below_the_floor"),
    "no common protocol version": ("operations/upgrade.py", "test_older_peer_gets_a_message"),
    "the write was applied at revision": ("faults/memory.py", "test_ranges_in_a_write"),
    "the handover of partition": ("operations/web.py", "test_stuck_work"),
    "stuck: … has not advanced …": ("operations/web.py", "test_stuck_work"),
    "its lease is broken, but runs out only in": ("operations/web.py", "test_stuck_work"),
    "stuck: deadlock: …": ("promises/locks.py", "test_deadlock"),
}

WITHOUT_TEST = {
    "Exit codes: 132 to 134": "it needs a bug, and has no steps",
    "holdfast: internal error": "it needs a bug",
    "was written by a newer release": "it needs a snapshot that only a later release can write",
    "the records of the log are inconsistent": "it needs records that contradict each other and have valid checksums",
    "the log in … is inconsistent": "it needs entries that contradict each other and have valid checksums",
    "the last log segment is missing": "after that loss a member prints `the end of the log is damaged`",
    "the snapshot is damaged": "the file must change between two reads of one start; see test_snapshot_without_log",
    "an initial member started with different data":
        "the cluster ID depends on the restored data, so it is `a different cluster`; see test_one_member_not_restored",
    "/readyz fails: etcdserver: no leader": "the read of a probe waits for a leader, and so times out",
    "lock … has been held by …": "it is a note about work that may be healthy; StallTests checks its text",
    "No process is known to run it": "it is a note about work that may be healthy; StallTests checks its text",
}


@follows()
def test_each_row_has_a_test(_: Lab) -> None:
    followed = {find(key) for recipe in RECIPES.values() for key in recipe.keys}
    listed = {find(key) for key in [*IN_OTHER_PARTS, *WITHOUT_TEST]}
    rows = [message for message in messages() if message.advice is not None]
    expect("each message of a table has a test or a reason",
           [str(message) for message in rows if message not in followed | listed], [])
    expect("no message with a test here is also listed", sorted(map(str, followed & listed)), [])
    expect("the tests of other parts exist",
           [test for file, test in IN_OTHER_PARTS.values()
            if not re.search(rf"^def {test}\(", (ROOT / "Tests/System" / file).read_text(), re.MULTILINE)], [])
    print(f"      {len(rows)} messages, of which {len(IN_OTHER_PARTS)} are in other parts and {len(WITHOUT_TEST)} "
          "have no test")
