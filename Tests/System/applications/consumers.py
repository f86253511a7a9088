"""`topic consume` and `topic publish --lines` with real programs."""

import json
import os
import signal
import subprocess
import time
from functools import partial
from pathlib import Path

from harness import Lab, attempt, expect, run, wait_until
from harness.processes import Process


class Topic:
    """The topic `orders` on a member of its own."""

    def __init__(self, lab: Lab, *messages: str) -> None:
        self.lab, self.member = lab, lab.member().start()
        self.words = [str(lab.holdfast), "--endpoints", self.member.endpoint, "--timeout", "60s", "topic"]
        self.run("configure")
        if messages:
            self.run("publish", "--lines", stdin="\n".join(messages))

    def run(self, command: str, *words: str, stdin: str = "") -> str:
        return run(*self.words, command, "orders", *words, stdin=stdin)

    def consume(self, name: str, flags: str, script: str) -> Process:
        return self.lab.start(name, *self.words, "consume", "orders", *flags.split(), "--", "sh", "-c", script)

    def wait_for(self, text: str) -> None:
        wait_until(text, lambda: text in self.run("info"))


def lines(name: str) -> list[str]:
    return Path(name).read_text(encoding="utf-8").splitlines() if Path(name).exists() else []


def test_failing_message(lab: Lab) -> None:
    topic = Topic(lab, "a", "b", "bad", "c")
    consumer = topic.consume("consumer", "mailer --batch 4", "cat >input; ! grep -q bad input && cat input >>done")
    consumer.wait_for_output("offset 3 of topic orders, attempt 2: sh exited with code 1.*reset orders mailer --to 4")
    expect("the messages before it get through, and it is not skipped", lines("done"), ["a", "b"])
    busy = attempt(*topic.words, "subscribe", "orders", "--at-most-once", "--consumer", "mailer", "--no-follow")
    expect("`subscribe` does not take its messages", (busy.returncode, busy.stdout), (1, ""))
    topic.run("reset", "mailer", "--to", "4")
    topic.wait_for("mailer: next offset 5")
    expect("a reset skips it while the consumer runs", lines("done"), ["a", "b", "c"])
    consumer.stop()
    topic.run("publish", "d")
    expect("`subscribe` continues afterwards",
           topic.run("subscribe", "--at-most-once", "--consumer", "mailer", "--no-follow"), "d\n")


def test_standby(lab: Lab) -> None:
    topic = Topic(lab, "a", "b", "c")
    first = topic.consume("first", "mailer --ttl 3s", '[ "$(cat)" = a ] || { echo hangs; sleep 600; }')
    first.wait_for_output("hangs")
    topic.consume("second", "mailer", 'echo "$HOLDFAST_OFFSET $(cat)" >>done')
    first.kill()
    topic.wait_for("mailer: next offset 4")
    expect("the standby repeats only the unfinished message", lines("done"), ["2 b", "3 c"])


def test_batch_that_has_grown(lab: Lab) -> None:
    topic = Topic(lab, "a", "b")
    load = 'test -e "seen-$HOLDFAST_OFFSET" || cat >>done; touch "seen-$HOLDFAST_OFFSET"'
    first = topic.consume("first", "loader --batch 9 --ttl 2s", f"{load}; echo hangs; sleep 600")
    first.wait_for_output("hangs")
    first.kill()
    topic.run("publish", "--lines", stdin="c\nd\ne")
    topic.consume("second", "loader --batch 9", load)
    topic.wait_for("loader: next offset 6")
    expect("a program that skips known offsets misses nothing", sorted(set(lines("done"))), list("abcde"))


def test_start_before_first_message(lab: Lab) -> None:
    topic = Topic(lab)
    topic.run("configure", "--messages", "5")
    consumer = topic.consume("first", "mailer", "cat")
    topic.wait_for("mailer: next offset 1")
    consumer.stop()
    topic.run("subscribe", "--at-most-once", "--consumer", "cron", "--no-follow")
    topic.wait_for("cron: next offset 1")
    for _ in range(3):
        topic.run("publish", "--lines", stdin="line\n" * 20)
    expect("it does not skip what was deleted meanwhile", topic.consume("second", "mailer", "cat").exit_code(), 1)


def test_reset_of_a_running_consumer(lab: Lab) -> None:
    topic = Topic(lab, "a", "b")
    topic.consume("consumer", "mailer", 'echo "$(cat)" >>done')
    topic.wait_for("mailer: next offset 3")
    topic.run("reset", "mailer", "--to", "oldest")
    topic.wait_for("mailer: next offset 3")
    expect("it goes back, also without a new message", lines("done"), ["a", "b", "a", "b"])


def test_reset_before_the_first_message_of_a_process(lab: Lab) -> None:
    topic = Topic(lab, "a", "b")
    first = topic.consume("first", "mailer", "cat")
    topic.wait_for("mailer: next offset 3")
    first.stop()

    def state() -> object:
        return topic.member.call("/holdfast/v1/topics/describe", topic="orders")["topics"]

    earlier = state()
    topic.consume("second", "mailer", 'echo "$(cat)" >>done')
    wait_until("it stores its token", lambda: state() != earlier)
    topic.run("reset", "mailer", "--to", "oldest")
    topic.wait_for("mailer: next offset 3")
    expect("the new process goes back", lines("done"), ["a", "b"])


def test_reset_of_a_large_group(lab: Lab) -> None:
    topic = Topic(lab, *["m"] * 128)
    topic.consume("group", "billing --group --partitions 128", 'echo "$HOLDFAST_OFFSET" >>done')
    for _ in range(2):
        wait_until("all are processed", lambda: len(set(lines("done"))) == 128)
        wait_until("all are committed", lambda: "next offset 1," not in topic.run("info"))
        expect("each has run", set(lines("done")), {str(offset) for offset in range(1, 129)})
        Path("done").unlink()
        topic.run("reset", "billing", "--to", "oldest")


def test_overtaken_partition(lab: Lab) -> None:
    topic = Topic(lab, "fails")
    topic.run("configure", "--messages", "20")
    group = topic.consume("group", "billing --group --partitions 2", "! grep -qx fails")
    group.wait_for_output("offset 1 .*attempt 1")
    for offset in range(2, 42, 4):
        topic.run("publish", "--lines", stdin="a\nb\nc\nd")
        topic.wait_for(f"billing/0-of-2: next offset {offset + 4},")
    group.wait_for_output("partition 1 waits")
    topic.run("publish", "last")
    topic.wait_for("billing/0-of-2: next offset 43,")
    topic.run("reset", "billing")
    topic.wait_for("billing/1-of-2: next offset 43,")


def test_line_breaks(lab: Lab) -> None:
    topic = Topic(lab)
    topic.run("publish", "two\nlines")
    plain = topic.consume("lines", "mailer --batch 9", "cat >>done")
    plain.wait_for_output("offset 1 .* has a line break")
    plain.stop()
    topic.consume("json", "mailer --batch 9 -w json", "cat >>done")
    topic.wait_for("mailer: next offset 2")
    expect("JSON has the message", [json.loads(line)["value"] for line in lines("done")], ["dHdvCmxpbmVz"])


def test_missing_key(lab: Lab) -> None:
    topic, flags = Topic(lab, "ann lamp", "ping"), "billing --group --partitions 1 --key-field 2"
    strict = topic.consume("strict", flags, 'echo "$(cat)" >>done')
    strict.wait_for_output("offset 2 .* lacks the --key-field.*--key-optional")
    strict.stop()
    expect("no program gets it", lines("done"), ["ann lamp"])
    topic.consume("lenient", f"{flags} --key-optional", 'echo "$(cat)" >>done')
    topic.wait_for("next offset 3")


def test_pipe(lab: Lab) -> None:
    topic = Topic(lab, "a", "b", "c")
    read = [*topic.words, "subscribe", "orders", "--consumer", "mailer", "--no-follow"]
    piped = attempt(*read)
    expect("a pipe is rejected", (piped.returncode, piped.stdout, "topic consume" in piped.stderr), (2, "", True))
    expect("it has stored no position", "mailer" in topic.run("info"), False)
    run("sh", "-c", '"$@" --limit 1 >file', "sh", *read)
    expect("a file keeps what is printed", lines("file"), ["a"])
    expect("a pipe can be asked for", [run(*read, "--at-most-once") for _ in range(2)], ["b\nc\n", ""])


def test_stop(lab: Lab) -> None:
    """The program exits with 0 at SIGTERM. systemd signals all processes of a unit, `pkill -f` those that match."""
    member = lab.member().start()
    holdfast = [str(lab.holdfast), "--endpoints", member.endpoint, "--timeout", "60s"]
    run(*holdfast, "topic", "configure", "t")
    script = """
        [ "$HOLDFAST_FEED_STEP" = reset ] && exit
        trap "$1" TERM; echo $$ ${HOLDFAST_ATTEMPT-1} >>began
        until [ -e go ]; do sleep 0.05 & wait; done; echo >>done
    """

    def is_committed(words: str) -> bool:
        if words.startswith("feed"):
            position = json.loads(run(*holdfast, "feed", "list", "-w", "json"))["feeds"][0]["position"]
            return bool(position >= json.loads(run(*holdfast, "get", "k", "-w", "json"))["kvs"][0]["mod_revision"])
        if words.startswith("queue"):
            return "0 waiting, 0 taken" in run(*holdfast, "queue", "status", "q")
        return " 0 behind" in run(*holdfast, "topic", "info", "t")

    slowly = "touch signalled; until [ -e go ]; do sleep 0.05; done; exit 0"
    for add, words in [("queue put q", "queue work q"), ("topic publish t", "topic consume t c"),
                       ("put k", "feed follow f k")]:
        for receivers, flags, handler, is_done in [
            ("command", "--finish 1h", "-", True),
            ("command", "--finish 0s", "exit 0", False),
            ("command witness program", "--finish 1h", "exit 0", False),
            ("command witness program", "--finish 1h", slowly, False),
            ("witness program", "--finish 1h", "exit 0", False),
            ("program witness command", "--finish 1h", "exit 0", False),
            ("program command", "--finish 1h", "exit 0", False),
            ("text", "--finish 1h", slowly, False),
        ]:
            run("rm", "-f", "began", "done", "go", "signalled")
            run(*holdfast, *add.split(), "work")
            line = [*holdfast, *words.split(), *flags.split(), "--", "sh", "-c", script, "sh", handler]
            worker = lab.start("worker", *line)
            program = int(wait_until("the program runs", lambda: lines("began"))[0].split()[0])
            pids = {"command": worker.pid, "program": program,
                    "witness": int(run("pgrep", "-P", str(worker.pid), "signal-witness"))}
            # The command waits longer for its own signal after a longer program.
            time.sleep(0.8)
            if receivers == "text":
                parents = ",".join([str(worker.pid), *run("pgrep", "-P", str(worker.pid), "program-guard").split()])
                children = run("pgrep", "-P", parents, "-f", "echo >>done").split()
                receivers = " ".join(["command", *(name for name, pid in pids.items() if str(pid) in children)])
            for name in receivers.split():
                os.kill(pids[name], signal.SIGTERM)
            if handler == slowly:
                wait_until("the program cleans up", Path("signalled").exists)
                time.sleep(0.6)
            if is_done or handler == slowly:
                Path("go").touch()
            expect(f"{words}, SIGTERM for {receivers}", (worker.exit_code(), len(lines("done"))), (143, int(is_done)))
            Path("go").touch()
            if is_done:
                expect("the work counts", is_committed(words))
                continue
            following = lab.start("next", *line[:-1], "-")
            wait_until("the work comes again", lambda: lines("done"))
            # A stop before that would leave the work to the next round.
            wait_until("it counts", partial(is_committed, words))
            following.stop()
            expect("it has used no attempt", [began.split()[1] for began in lines("began")], ["1", "1"])


def test_group(lab: Lab) -> None:
    messages = [json.dumps({"number": number, "customer": {"id": number % 7}}) for number in range(100)]
    topic, flags = Topic(lab, *messages), "billing --group --partitions 3 --batch 10 --key-field"
    for name in ["one", "two"]:
        topic.consume(name, f"{flags} customer.id", 'cat >>"done$HOLDFAST_PARTITION"')

    def partitions() -> list[list[str]]:
        return [lines(f"done{number}") for number in range(3)]

    wait_until("all are processed", lambda: {line for part in partitions() for line in part} == set(messages))
    for customer in range(7):
        own = messages[customer::7]
        # A partition that moves may repeat a batch.
        found = [list(dict.fromkeys(line for line in part if line in own)) for part in partitions()]
        expect(f"customer {customer} is in one partition, in order", sorted(found), [[], [], own])
    busy = attempt(*topic.words, "subscribe", "orders", "--at-most-once", "--consumer",
                   "billing/0-of-3-key-.customer.id")
    expect("`subscribe` does not take the messages of a partition", "TAKEN" in busy.stderr)
    run(*topic.words[:-1], "partition", "configure", "billing", "--note", "another note")
    expect("a process with another key is rejected", topic.consume("other", f"{flags} number", "cat").exit_code(), 1)


def test_lines_as_they_come(lab: Lab) -> None:
    topic = Topic(lab)
    with subprocess.Popen(
        [*topic.words, "publish", "orders", "--lines"], stdin=subprocess.PIPE, bufsize=0
    ) as publisher:
        assert publisher.stdin
        publisher.stdin.write(b"\xef\xbb\xbfa\r\n\nunfin")
        topic.wait_for("2 messages")
        publisher.stdin.write(b"ished")
    stored = topic.run("subscribe", "--from", "oldest", "--no-follow", "--hex").split("\n")
    expect(
        "each line is a message, without marks", [len(line.replace("\\x", "")) // 2 for line in stored], [1, 0, 10, 0]
    )
