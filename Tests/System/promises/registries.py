"""Names, partitions and consumers, where two of their rules meet."""

import json

from shell import Shell

from harness import Lab, expect, wait_until


def test_lease_of_another_owner(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh("holdfast unique configure users --owners-are-users --index-owners")
    for user in ["ann", "bob"]:
        sh.add_user(user, "readwrite --namespace users")
    sh.member.call("lease/grant", ID=7, TTL=600)
    sh("holdfast unique claim users mia ann --lease 7 --user ann:pw")
    sh.fails("holdfast lease revoke 7 --user bob:pw", "permission denied")
    sh.fails("holdfast unique list users --owner ''", "the owner is empty")
    sh("holdfast lease revoke 7 --user ann:pw")
    sh("holdfast unique claim users mia ann --user ann:pw; holdfast unique release users mia ann")


def wait_for_share(sh: Shell, name: str, count: int) -> None:
    sh.until(f"[ $(holdfast partition table g -w json | grep -o '\"owner\": *\"{name}\"' | wc -l) = {count} ]")


def test_balance_keeps_the_assignor(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --partitions 4 --assignor manual")
    sh.fails("holdfast partition configure g --balance load", "add --assignor sticky")


def start_group(lab: Lab) -> Shell:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --partitions 4")
    for name, count in [("a", 4), ("b", 2)]:
        sh.start(name, f"holdfast partition join g {name} --ttl 600 -- sleep 600")
        wait_for_share(sh, name, count)
    return sh


def test_rollback_of_drain(lab: Lab) -> None:
    sh = start_group(lab)
    sh("holdfast partition configure g --approval everything --drain 'x, a'")
    plan = sh("holdfast partition plan g | awk '/^To approve/ {print $NF}'")
    sh(f"holdfast partition approve g {plan}")
    wait_for_share(sh, "b", 4)
    sh.fails(f"holdfast partition rollback g {plan}", "drained or cordoned")
    sh(f"holdfast partition configure g --drain ''; holdfast partition rollback g {plan}")
    wait_for_share(sh, "a", 2)


def test_cancelled_drain(lab: Lab) -> None:
    sh = start_group(lab)
    sh("holdfast partition configure g --approval rebalancing --pause")
    before = sh("holdfast partition table g")
    for flag in ["--drain a", "--drain ''"]:
        sh(f"holdfast partition configure g {flag}")
    expect("no move is left", sh("holdfast partition table g"), before)


def test_removed_pin(lab: Lab) -> None:
    sh = start_group(lab)
    sh("holdfast partition configure g --approval rebalancing --pause")
    before = sh("holdfast partition table g")
    sh("holdfast partition configure g --pins 0-3=a")
    sh("holdfast partition approve g $(holdfast partition plan g | awk '/^To approve/ {print $NF}')")
    expect("moves wait for the end of the pause", sh("holdfast partition table g") != before)
    sh("holdfast partition configure g --pins ''")
    expect("no move is left", sh("holdfast partition table g"), before)


def test_group_without_positions(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t")
    consume = "holdfast topic consume t g --group --partitions 2 --ttl 600"
    first = sh.start("first", f"{consume} --key-field 1 -- cat")
    sh.until("holdfast topic info t | grep g/")
    first.stop()
    sh("holdfast topic reset t g --forget")
    sh.fails(f"{consume} --key-field 2 -- cat", "use another name")


def test_consumers_in_two_normal_forms(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; holdfast topic publish t first")
    for name in ["caf\u00e9", "cafe\u0301"]:
        expect("each gets the message",
               "first" in sh(f"holdfast topic subscribe t --at-most-once --consumer {name} --no-follow"))


def test_rollback_during_handover(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --partitions 2 --approval rebalancing")
    job = "trap 'touch stopping; until [ -e go ]; do sleep 0.1; done; exit' TERM; echo >>starts; sleep 600 & wait"
    sh.start("a", f'holdfast partition join g a --ttl 600 --grace 600s -- sh -c "{job}"')
    sh.until("[ $(wc -l <starts) = 2 ]")
    sh.start("b", "holdfast partition join g b --ttl 600 -- sleep 600")
    sh.until("holdfast partition plan g | awk '/^To approve/ {print $NF}' | grep . >plan")
    sh("holdfast partition approve g $(cat plan)")
    sh.until("[ -e stopping ]")
    sh("holdfast partition rollback g $(cat plan); touch go")
    sh.until("[ $(wc -l <starts) = 3 ]")
    wait_for_share(sh, "a", 2)


def test_large_messages_after_small_ones(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t --bytes 200000; seq 5000 | holdfast topic publish t --lines")
    sh("for n in 1 2 3 4 5; do head -c 100000 /dev/zero | holdfast topic publish t; done")
    status = sh.member.call("/holdfast/v1/topics/describe", topic="t")["topics"][0]
    expect("the topic keeps its limit", int(status["bytes"]) <= 200_000 + 65_536)


def test_reset_of_hung_consumer_beside_group(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; seq 2 | holdfast topic publish t --lines")
    for consumer in ["c", "c/0-of-1"]:
        sh.member.call("/holdfast/v1/topics/commit", topic="t", consumer=consumer, offset=1)
    sh.start("consumer", "holdfast topic consume t c --ttl 600 -- sh -c 'touch got-$(cat); sleep 600'")
    sh.until("[ -e got-1 ]")
    sh.fails("holdfast lock other --ttl 600 -- holdfast topic subscribe t --at-most-once --consumer c --no-follow",
             "is running")
    sh.fails("holdfast topic reset t c --to 2", "both a consumer and a group")
    sh("holdfast topic reset t c/0-of-1 --forget; holdfast topic reset t c --to 2")
    sh.until("[ -e got-2 ]")


def test_hash_of_a_revision_stays(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast put a b; holdfast lock a --ttl 600 -- true")
    before = sh.member.call("maintenance/hashkv", revision=4)["hash"]
    sh("holdfast quota clear registry-history")
    expect("after a compaction of the registries", sh.member.call("maintenance/hashkv", revision=4)["hash"], before)


def test_confirmation_lasts(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    claim = "holdfast unique claim users"
    sh.member.call("lease/grant", ID=7, TTL=600)
    sh.member.call("lease/grant", ID=8, TTL=600)
    sh(f"holdfast unique configure users; {claim} old o; {claim} renamed o --lease 8")
    sh("holdfast unique rename users old renamed o; holdfast lease revoke 8")
    sh(f"{claim} leased o --lease 7; {claim} timed o --for 9d")
    sh.fails("holdfast unique rename users leased timed o", "another lease")
    sh(f"for name in leased timed probe; do {claim} $name o --for 1ms; done")
    sh.until(f"{claim} probe other")
    for name in ["leased", "timed", "renamed"]:
        sh(f"! {claim} {name} other")


def test_reset_under_a_lock(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; holdfast topic publish t first")
    sh.start("consumer", "holdfast lock outer --ttl 600 -- holdfast topic consume t c --ttl 600 -- tee -a seen")
    sh.until("holdfast topic info t | grep 'next offset 2, 0 behind'")
    sh("holdfast topic reset t c --to oldest")
    sh.until("[ $(grep -o first seen | wc -l) = 2 ]")


def test_import_over_reservation(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast unique configure a; holdfast unique claim a ann o --for 30d --metadata kept")
    sh("holdfast unique configure b; holdfast unique claim b ann o --for 1h")
    sh("holdfast unique export a >file; holdfast unique import b file")
    expect("the row is applied", "kept" in sh("holdfast unique export b"))
    sh("holdfast unique claim b ann o --metadata newer")
    expect("a difference is reported", "other metadata" in sh("! holdfast unique import b file"))
    expect("and stays", "newer" in sh("holdfast unique export b"))


def test_import_that_checks_ahead(lab: Lab) -> None:
    """An import checks the next 1,000 rows while it claims. Rows that collide with those claims are checked again."""
    sh = Shell(lab.member().start())
    rows = [f"name{number},{number}" for number in range(3000)]
    rows[500], rows[1001], rows[1002], rows[2500] = "NAME499,7", "name999,999", "NAME998,7", "NAME499,8"
    with open("file", "w", encoding="utf-8") as file:
        file.write("\n".join(["name,owner", *rows]))
    sh("holdfast unique configure n --steps ascii-lowercase")
    summary = sh("! holdfast unique import n file --dry-run").splitlines()[-1]
    expect("the dry run", summary, "2996 would be claimed, 1 claimed before, 3 not claimed")
    expect("the result is that of claims in order", sh("! holdfast unique import n file").splitlines(), [
        "line 502: NAME499: taken: name499 belongs to 499 (line 501)",
        "line 1004: NAME998: taken: name998 belongs to 998 (line 1000)",
        "line 2502: NAME499: taken: name499 belongs to 499 (line 501)",
        "2996 claimed, 1 claimed before, 3 not claimed",
    ])
    names = sh("holdfast unique list n").splitlines()
    expect("all pages are listed", (len(set(names)), sorted(names) == names), (2996, True))
    for limit in [1000, 1001, 2000]:
        expect("a limit is for all pages", sh(f"holdfast unique list n --limit {limit}").splitlines(), names[:limit])


def test_publish_of_empty_input(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t")
    sh.fails("false | holdfast topic publish t", "standard input is empty")
    expect("an empty argument is a message", sh("holdfast topic publish t ''"), "1")


def test_stopped_worker_gets_nothing_more(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --partitions 4")
    workers = []
    for name, rejoin, count in [("a", "0s", 4), ("b", "10m", 2)]:
        job = "sh -c 'echo runs; sleep 600'"
        workers.append(sh.start(name, f"holdfast partition join g {name} --ttl 600 --rejoin {rejoin} -- {job}"))
        wait_for_share(sh, name, count)
        workers[-1].wait_for_output("runs")
    for worker in reversed(workers):
        worker.stop()
    wait_for_share(sh, "a", 0)
    wait_for_share(sh, "b", 2)


def test_queue_item_with_used_id(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    work = "timeout 100 holdfast queue work q --own-ids --ttl 600 --attempts 1 --limit 1 --"
    sh(f"holdfast put q/id first; {work} holdfast put q/id second")
    expect("a put during the work is a new item", sh(f"{work} cat"), "second")
    sh(f"holdfast put q/id failed; {work} false || true; holdfast put q/id third")
    expect("so is one after a failure", sh(f"{work} cat"), "third")
    sh("holdfast queue retry q")
    expect("the failed item has stayed", sh(f"{work} cat"), "failed")
    sh("holdfast put q/id last; holdfast quota set prefix q --keys 1")
    expect("a short ID leaves a full queue", sh(f"{work} cat"), "last")


def test_encoded_lines(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    read = "holdfast topic subscribe t --from oldest --no-follow"
    sh(f"holdfast topic configure t; holdfast topic publish t hi; {read} --base64 >lines")
    sh("holdfast topic publish t --lines --base64 <lines")
    sh.fails("echo hi | holdfast topic publish t --lines --hex", "line 1 is not valid hex")
    expect("the copy has the same bytes", sh(read), "hi\nhi")


def test_group_with_another_use(lab: Lab) -> None:
    sh = start_group(lab)
    sh("holdfast topic configure t; holdfast topic configure u; holdfast partition configure h --partitions 4")
    consume = "holdfast topic consume --group --partitions 4 --ttl 600"
    sh.fails(f"{consume} t g -- cat", "group of the worker")
    sh.start("consumer", f"{consume} t h -- cat")
    sh.until("holdfast topic info t | grep h/")
    for line in [f"{consume} u h", "holdfast partition join h worker"]:
        sh.fails(f"{line} -- cat", "use another name")


def test_lookalike_with_email_tag(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    steps = "unicode,lookalike,email,email-without-dots,email-without-tag"
    sh.fails(f"holdfast unique configure n --steps {steps} --reserved admin,admin@x.org", "admin would have no effect")
    sh(f"holdfast unique configure n --steps {steps} --reserved admin@x.org")
    sh("holdfast unique claim n bill@x.org ann")
    sh.fails("holdfast unique claim n b.iII+z@x.org bob", "looks like")


def test_concurrent_settings(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    for name in "abcdefgh":
        topic, audit = f"holdfast topic configure {name}", f"holdfast audit configure {name}"
        sh(f"{topic} --messages 10; {topic} --messages 0 & {topic} --bytes 77 & wait")
        kept = sh(topic)
        expect("a topic has both changes", ("10" in kept, "77" in kept), (False, True))
        sh(f"{audit} --values; {audit} --values=false & {audit} --keep 90d & wait")
    expect("so has each range", sh("holdfast audit ranges | grep -c 'without values.*7776000s'"), "8")


def test_reset_of_subscriber(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; seq 3 | holdfast topic publish t --lines")
    reader = sh.start("reader", "holdfast topic subscribe t --consumer c")
    sh.until("holdfast topic info t | grep 'c: next offset 4'")
    sh("holdfast topic reset t c --to oldest; holdfast topic publish t 4")
    reader.wait_for_output("was reset")
    expect("all come again", sh("holdfast topic subscribe t --at-most-once --consumer c --no-follow").split(),
           list("1234"))


def test_reset_of_one_partition(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t; seq 5 | holdfast topic publish t --lines")
    program = "sh -c 'echo $HOLDFAST_OFFSET >>began; exec sleep 600'"
    sh.start("group", f"holdfast topic consume t g --group --partitions 2 --ttl 600 -- {program}")
    sh.until("grep 1 began && grep 2 began")
    for offset in [3, 5]:
        sh(f"holdfast topic reset t g/1-of-2 --to {offset}")
        sh.until(f"grep {offset} began")
    expect("the other partition is not interrupted", sh("sort began").split(), list("1235"))


def test_reset_on_busy_topic(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    publish = "seq 128 | holdfast topic publish t --lines"
    relay = f"holdfast relay t --into copy --to {sh.member.endpoint}"
    sh(f"holdfast topic configure t --messages 2000; {relay} --reset oldest; holdfast topic publish t a")
    sh(f"holdfast topic subscribe t --at-most-once --consumer c --no-follow; "
       f"seq 3000 | holdfast topic publish t --lines; {publish}")
    sh.fails("holdfast topic consume t c -- true", "To continue with the oldest message: holdfast topic reset t c")
    sh.fails(relay, "--reset continue")
    expect("the reset warns", "reset to a later offset" in sh("holdfast topic reset t c 2>&1"))
    sh(f"{relay} --reset continue; {publish}")
    for command in ["holdfast topic consume t c -- true", relay]:
        sh.fails(command, "OFFSET_GONE")
    sh(f"holdfast topic reset t c --to 2258; {relay} --reset 2258")
    sh.start("consumer", "holdfast topic consume t c --batch 1000 -- sh -c 'cat >>seen'")
    sh.start("relay", relay)
    sh.until("[ $(wc -l <seen) = 1000 ] && holdfast topic info copy | grep '^1,\\?000 '")


def end_during_outage(sh: Shell, command: str) -> None:
    """The program succeeds while the cluster is down for longer than --timeout, and for much less than --ttl."""
    job = "echo run >>runs; until [ -e go ]; do sleep 0.1; done"
    sh.start("worker", f"holdfast {command} --ttl 600 --timeout 2s -- sh -c '{job}'")
    sh.until("[ -e runs ]")
    sh.member.kill()
    sh("touch go; ! holdfast get a --timeout 4s")
    sh.member.start()


def test_item_ends_during_outage(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast queue put q a")
    end_during_outage(sh, "queue work q --attempts 1")
    sh.until("holdfast queue status q | grep '0 waiting, 0 taken'")
    expect("the item is complete", sh("holdfast queue status q"), "0 waiting, 0 taken, 0 failed")


def test_batch_of_feed_ends_during_outage(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    first = sh.start("first", "holdfast feed follow f d -- true")
    sh.until("holdfast feed list | grep -w f")
    first.stop()
    revision = sh.member.put("d")
    end_during_outage(sh, "feed follow f d")
    wait_until("it commits", lambda: json.loads(sh("holdfast feed list -w json"))["feeds"][0]["position"] >= revision)
    expect("the program ran once", sh("cat runs"), "run")


def test_subscriber_under_older_lock(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    read = "holdfast topic subscribe t --at-most-once --consumer c --no-follow"
    sh("holdfast topic configure t; holdfast topic publish t 1")
    newer = f"env -u HOLDFAST_FENCE holdfast lock b --ttl 600 -- {read}"
    script = f"{newer}; holdfast topic publish t 2 >/dev/null; {read}"
    expect("it commits", sh(f"holdfast lock a --ttl 600 -- sh -ec '{script}'"), "1\n2")


def test_spellings_of_a_request_id(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    spellings = {"order 17": "order 17", "order%2F17": "order/17", "100%": "100%", "%C3%A9;expires=86400000": "\u00e9"}
    for sent, name in spellings.items():
        header = f"Grpc-Metadata-Holdfast-Request-Id: u/{sent}"
        sh(f"""curl -fsS -H '{header}' {sh.member.url}/v3/kv/put -d '{{"key":"YQ==","value":"MQ=="}}'""")
        expect(f"{sent} is known", sh(f"holdfast outcome '{name}'").split()[0], "applied")
        sh(f"holdfast put a 1 --request-id '{name}'")
    expect("each was applied once", json.loads(sh("holdfast get a -w json"))["kvs"][0]["version"], len(spellings))


def test_request_id_of_a_key_that_resembles_an_item(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh(line := f"holdfast put c/t18{'a' * 30} 1 --request-id once")
    sh(line)
    sh.fails(f"holdfast put c/t18{'b' * 30} 1 --request-id once", "other contents")
    sh("for _ in 1 2; do holdfast queue put q 1 --request-id item; done")
    expect("an item is added once", len(sh("holdfast get q/ --prefix --keys-only").split()), 1)


def test_outcome_of_printed_ids(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast put a 1 --request-id pay-17")
    client = sh.member.call("/holdfast/v1/operations/open")["client"]
    header = f"Grpc-Metadata-Holdfast-Request-Id: c/{client}/1"
    sh(f"""curl -fsS -H '{header}' {sh.member.url}/v3/kv/put -d '{{"key":"YQ=="}}'""")
    sh(f"holdfast put a 2 --request-id {'x' * 128}")
    for printed, revision in [("u/pay-17", 2), (f"c/{client}/1", 3), (f"u/{'x' * 128}", 4)]:
        expect(printed, sh(f"holdfast outcome {printed}"), f"applied at revision {revision}")
    expect("an expired ID may have been applied", sh("! holdfast outcome 'u/old;expires=0'"), "unknown")
    sh("holdfast put b 1 --request-id 'b 1'")
    expect("an ID with a space", sh("holdfast outcome 'u/b 1'").split()[0], "applied")


def test_hexadecimal_flags(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --boundaries 40,80,c0 --hex")
    table = sh.member.call("/holdfast/v1/partitions/table", group="g")
    expect("one byte each", table["settings"]["boundaries"], ["QA==", "gA==", "wA=="])
    explain = "holdfast partition explain g --key"
    expect("616263 is abc", sh(f"{explain} 616263 --hex"), sh(f"{explain} abc"))
    sh.start("a", "holdfast partition join g a --ttl 600 --metadata 6162 --hex -- sleep 600")
    sh.until("holdfast partition members g --hex | grep -w 6162")


def test_reserved_words_with_crlf(lab: Lab) -> None:
    Shell(lab.member().start()).fails(r"holdfast unique configure u --reserved $'admin\r\nroot\r'", "line breaks")


def test_new_relay_of_a_busy_topic(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), Shell(lab.member("--max-request-bytes", "131072").start())
    relay = f"holdfast relay t --to {second.member.endpoint}"
    sh("holdfast topic configure t --messages 100; head -c 200000 /dev/zero | holdfast topic publish t")
    sh("seq 99 | holdfast topic publish t --lines")
    # It has stored its position, and copied nothing.
    sh.fails(relay, "the message at offset 1")
    sh("for n in 1 2; do seq 40 | holdfast topic publish t --lines; done")
    sh.fails(relay, "OFFSET_GONE")
    sh(f"{relay} --reset continue")
    sh.start("relay", relay)
    sh(f"timeout 60 {relay} --wait-for 180")


def test_limit_for_a_topic_that_fills_the_store(lab: Lab) -> None:
    sh = Shell(lab.member("--quota-backend-bytes", "4000000").start())
    sh("holdfast topic configure t; while head -c 100000 /dev/zero | holdfast topic publish t; do :; done")
    sh.until("holdfast alarm list | grep NOSPACE")
    sh.fails("holdfast topic configure other --messages 5", "space exceeded")
    sh("holdfast topic configure t --messages 5")
    expect("the newest stay", sh("holdfast topic info t").split()[0], "5")
    sh.until("holdfast topic publish t again")


def test_pin_with_space(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast partition configure g --partitions 2 --pins '0=a ,1=b'")
    expect("names are trimmed", json.loads(sh("holdfast partition show g -w json"))["pins"], "0=a,1=b")


def test_reset_that_is_overtaken(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    relay = f"holdfast relay t --into copy --to {sh.member.endpoint}"
    sh("holdfast topic configure t --messages 50; seq 10 | holdfast topic publish t --lines")
    sh("holdfast topic subscribe t --at-most-once --consumer c --limit 3; holdfast topic reset t c --to oldest")
    sh(f"{relay} --reset oldest")
    sh("for n in 1 2 3; do seq 40 | holdfast topic publish t --lines; done")
    for command in ["holdfast topic subscribe t --at-most-once --consumer c --limit 1",
                    "holdfast topic consume t c -- true", relay]:
        sh.fails(command, "OFFSET_GONE")
    sh.until(f"curl -s {sh.member.endpoint}/metrics | grep '^holdfast_consumer_overtaken.*consumer=\"c\".* 1$'")
    sh("holdfast topic reset t c; holdfast topic subscribe t --at-most-once --consumer c --limit 1")
