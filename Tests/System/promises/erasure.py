"""What was erased is in no new backup, and all else still works."""

import json
from pathlib import Path

from shell import Shell

from harness import Lab, expect

REVISION = r"""$(holdfast get nothing -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')"""


def in_backup(sh: Shell, *markers: str) -> list[str]:
    sh("rm -f new.db; holdfast snapshot save new.db")
    return [marker for marker in markers if marker.encode() in Path("new.db").read_bytes()]


def test_markers_are_in_no_new_backup(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh("""holdfast audit configure audited/ --values; holdfast put audited/a audit-marker; holdfast del audited/a
          holdfast unique configure mail --quarantine 1h; holdfast unique claim mail name-marker owner-marker
          holdfast unique release mail name-marker owner-marker
          holdfast topic configure events; holdfast topic publish events alive
          holdfast topic publish events message-marker
          holdfast put holdfast/feeds/search '2 61 62'
          holdfast put key-marker result-marker; holdfast del key-marker --prev-kv --request-id once""")
    markers = ["key-marker", "name-marker", "owner-marker", "message-marker", "audit-marker", "result-marker"]
    sh(f"holdfast compaction {REVISION}")
    expect("an ordinary compaction erases nothing", in_backup(sh, *markers), markers)

    notes = sh(f"holdfast compaction --physical {REVISION} 2>&1")
    expect("it names the feed and the audit records", ["Feed search" in notes, "in 2 records" in notes], [True, True])
    expect("what needs its own command stays", in_backup(sh, *markers), ["message-marker", "audit-marker"])
    sh("holdfast topic erase events 2")
    expect("the message is erased", in_backup(sh, *markers), ["audit-marker"])
    sh(f"holdfast compaction --physical --audit {REVISION}")
    expect("only live data stays", in_backup(sh, *markers, "alive"), ["alive"])

    sh = Shell(lab.cluster(1).restore("new.db").start()[0])
    sh.fails("holdfast unique claim mail name-marker other", "quarantine")
    expect("no list shows the name", sh("holdfast unique blocks mail"), "")
    sh("holdfast put key-marker new; holdfast del key-marker --prev-kv --request-id once || true")
    expect("the request does not run again", sh.member.get("key-marker"), "new")
    messages = sh("holdfast topic subscribe events --from oldest --no-follow -w json").splitlines()
    expect("subscribers see the erasure", [json.loads(line).get("erased") for line in messages], [None, True])
    sh("holdfast topic publish events last")
    sh.start("consumer", "holdfast topic consume events reader -- sh -c 'cat >>consumed; echo >>consumed'")
    sh.until("grep -q last consumed")
    expect("a consumer skips it", Path("consumed").read_text().split(), ["alive", "last"])


def test_physical_compaction_of_etcds_api_erases(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh.wait_for_history()
    sh("""holdfast unique configure mail; holdfast unique claim mail name-marker 7
          holdfast unique release mail name-marker 7; holdfast put key value-marker""")
    member.call("kv/compaction", revision=member.put("key", "alive"), physical=True)
    expect("it is complete with the response", in_backup(sh, "name-marker", "value-marker", "alive"), ["alive"])


def test_quarantine_outlasts_its_journal_record(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh("""holdfast topic configure '$audit' --messages 1; holdfast unique configure mail --quarantine 1h
          holdfast unique claim mail name-marker 7; holdfast unique release mail name-marker 7""")
    for number in range(20):
        sh.member.call("/holdfast/v1/topics/configure", topic=f"t{number}")
    journal = sh("holdfast topic subscribe '$audit' --from oldest --no-follow --hex")
    expect("the journal has lost the claim", b"name-marker".hex() in journal, False)
    sh(f"holdfast compaction --physical {REVISION}")
    expect("the quarantine is hidden", in_backup(sh, "name-marker"), [])
    sh.fails("holdfast unique claim mail name-marker 8", "quarantine")
    sh("holdfast unique claim mail name-marker 7")
