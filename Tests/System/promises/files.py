"""Erased data leaves the files of every member, and `check` names the copies that are left."""

import json
import re
from collections.abc import Iterable
from pathlib import Path

from shell import Shell

from harness import Lab, Member, expect, wait_until

MARKERS = ["marker-of-key", "marker-of-value", "marker-of-name", "marker-of-message", "marker-of-audit",
           "marker-of-result"]


def markers_in(*places: Path, among: Iterable[str] = MARKERS) -> list[str]:
    found = set()
    for file in (file for place in places for file in [place, *place.rglob("*")] if file.is_file()):
        contents = file.read_bytes()
        found |= {marker for marker in among if marker.encode() in contents}
    return sorted(found)


def notes(sh: Shell, flags: str = "") -> str:
    report = json.loads(sh(f"holdfast check {flags} -w json || true"))
    return "\n".join(finding["text"] for finding in report["findings"] if finding["severity"] == "ok")


def unerased(sh: Shell) -> list[str]:
    return re.findall(r"^(\w+ (?:has not|is not known to have)) rewritten", notes(sh), re.MULTILINE)


def erase_value(sh: Shell) -> None:
    """Stores the marker of a value, and erases it."""
    # The command waits for a leader.
    sh("holdfast put key marker-of-value")
    sh.wait_for_history()
    sh(f"holdfast compaction --physical {sh.member.put('key', 'public')}")


def test_markers(lab: Lab) -> None:
    cluster = lab.cluster(3).start()
    first, second, down = cluster
    sh = Shell(first)
    sh.wait_for_history()
    sh("""holdfast put marker-of-key marker-of-value
          holdfast unique configure mail; holdfast unique claim mail marker-of-name account-7
          holdfast topic configure events; holdfast topic publish events marker-of-message
          holdfast topic publish events public
          holdfast audit configure config/ --values; holdfast put config/password marker-of-audit
          holdfast put order marker-of-result; holdfast put order public --prev-kv --request-id payment-17""")
    # Snapshots have the markers too.
    sh("holdfast defrag --cluster")
    expect("the files have the markers", markers_in(down.directory), sorted(MARKERS))
    down.kill()
    sh("""holdfast del marker-of-key; holdfast del config/password
          holdfast unique release mail marker-of-name account-7; holdfast topic erase events 1""")
    sh(f"holdfast compaction --physical --audit {first.put('last')}")
    expect("check names all members", unerased(sh), ["m0 has not", "m1 has not", "m2 is not known to have"])
    sh(f"holdfast defrag --endpoints {first.endpoint},{second.endpoint}")
    expect("the running members have none", markers_in(first.directory, second.directory), [])
    expect("check names the member that is down", unerased(sh), ["m2 is not known to have"])
    down.start()
    sh(f"holdfast defrag --endpoints {down.endpoint}")
    expect("no member has any", markers_in(*(member.directory for member in cluster)), [])
    expect("no new backup has any", markers_in(cluster.save_backup()), [])
    expect("check names no member", unerased(sh), [])


def test_member_that_was_down(lab: Lab) -> None:
    first, second, down = lab.cluster(3).start()
    sh = Shell(first)
    down.put("key", "marker-of-value")
    down.kill()
    erase_value(sh)
    sh(f"holdfast defrag --endpoints {first.endpoint},{second.endpoint}")
    expect("check names the member that is down", unerased(sh), ["m2 is not known to have"])
    # The others then have the missed entries only in their snapshots.
    for member in [first, second]:
        member.kill()
    sh.fails(f"holdfast defrag --endpoints {first.endpoint} --timeout 1s", "Failed to defragment")
    for member in [first, second]:
        member.launch()
    down.start().process.wait_for_output("installed a snapshot")
    first.wait_until_ready()
    wait_until("the others remember their rewrites", lambda: unerased(sh) == ["m2 has not"])
    expect("it still has the marker", markers_in(down.directory), ["marker-of-value"])
    sh(f"holdfast defrag --endpoints {down.endpoint}")
    expect("no member has it", markers_in(first.directory, second.directory, down.directory), [])
    expect("check names no member", unerased(sh), [])


def wait_for_record(member: Member) -> list[str]:
    """The numbers of the file `rewritten`, once the member waits for its turn."""
    record = member.files / "rewritten"
    wait_until("a rewrite is waiting", lambda: record.exists() and record.read_text()[-3:] != " 0\n")
    return record.read_text().split()


def test_without_command(lab: Lab) -> None:
    member = lab.member().start()
    member.put("key", "marker-of-value")
    Shell(member)(f"holdfast compaction {member.put('key', 'public')}")
    *numbers, since = wait_for_record(member)
    member.kill()
    (member.files / "rewritten").write_text(" ".join([*numbers, str(int(since) - 86_400)]) + "\n")
    member.start().process.wait_for_output("rewrote the snapshots and the log")
    expect("a day after the compaction no file has the value", markers_in(member.directory), [])
    expect("the member has two snapshots", len(list(member.files.glob("snapshot-*"))), 2)
    expect("the key stays", member.get("key"), "public")


def test_other_copies(lab: Lab) -> None:
    member = lab.member("--backup-directory", "backups", "--backup-interval", "8760h").start()
    sh, second = Shell(member), lab.member().start()
    member.process.wait_for_output("backup verified")
    (member.files / "before-import").mkdir()
    sh.start("mirror", f"holdfast mirror start --from {member.endpoint} --to {second.endpoint}").wait_for_output(
        "and following")
    member.put("key", "marker-of-value")
    wait_until("the mirror has the value", lambda: markers_in(second.directory))
    erase_value(sh)
    sh("holdfast defrag")
    expect("the backup log has the entries of the deleted files", markers_in(Path("backups")), ["marker-of-value"])
    wait_until("check names the former files", lambda: "before-import may have erased data" in notes(sh))
    expect("check names the backup and its end", bool(re.search(r"\.backup and their log .* after 20\d\d-", notes(sh))))
    for backup in Path("backups").rglob("*.backup"):
        backup.unlink()
    # The member then makes a new backup, and may delete the log with it.
    wait_until("check names the log, or it is gone",
               lambda: "the log beside its backups" in notes(sh) or not markers_in(Path("backups")))
    expect("check names the mirror", "the mirror may have erased data" in notes(sh, f"--mirror {second.endpoint}"))

    def is_mirror_rewritten() -> bool:
        sh(f"holdfast defrag --endpoints {second.endpoint}")
        return "the mirror may" not in notes(sh, f"--mirror {second.endpoint}")

    wait_until("check no longer names the mirror", is_mirror_rewritten)
    expect("the mirror has no marker", markers_in(second.directory), [])
    sh.fails(f"holdfast check --mirror {member.endpoint} >&2", "is not a mirror")


def test_copies_after_a_forced_new_cluster(lab: Lab) -> None:
    member = lab.member("--backup-directory", "backups", "--backup-interval", "8760h").start()
    sh = Shell(member)
    member.process.wait_for_output("backup verified")
    member.put("key", "marker-of-value")
    erase_value(sh)
    member.stop()
    [folder] = Path("backups").iterdir()
    member.start("--force-new-cluster")
    wait_until("check names the former backups", lambda: f"{folder.name} may have erased data" in notes(sh))
    wait_until("check names the former files", lambda: re.search(r"before-force\S+ may have erased data", notes(sh)))
    expect("the new files need no rewrite", "has not rewritten" in notes(sh), False)
