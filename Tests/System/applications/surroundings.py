"""Programs under `holdfast` as people start them: through wrappers, from an interactive shell, and in containers."""

import contextlib
import os
import pty
import shlex
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from programs import command

from harness import Lab, attempt, expect, run, skip, wait_until
from harness.cluster import Member

JOB = "echo $$ >pid; exec sleep 600"


def state(pid: int) -> str:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(") ")[2][0]
    return "Z"


def children(pid: int) -> list[str]:
    found = []
    for file in Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            found += file.read_text(encoding="utf-8").split()
    return found


def descendants(pid: int) -> list[str]:
    return [found for child in children(pid) for found in [child, *descendants(int(child))]]


def name_of(pid: str) -> bytes:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return Path(f"/proc/{pid}/cmdline").read_bytes().partition(b"\0")[0]
    return b""


def take_pid(name: str = "pid") -> int:
    file = Path(name)
    pid = int(wait_until("the job runs", lambda: file.exists() and file.read_text(encoding="utf-8")))
    file.unlink()
    return pid


def wait_for_state(pid: int, wanted: str, what: str) -> None:
    wait_until(what, lambda: state(pid) == wanted)


def revoke_all(member: Member) -> None:
    for lease in member.call("lease/leases")["leases"]:
        member.call("lease/revoke", ID=lease["ID"])


@contextlib.contextmanager
def typed(line: str) -> Iterator[int]:
    """Types a line into an interactive shell, and yields its keyboard."""
    keyboard, terminal = pty.openpty()
    words = ["env", "--default-signal", "HISTFILE=", "setsid", "--ctty", "bash", "--norc", "-i"]
    with subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal) as shell:
        try:
            os.write(keyboard, f"{line}\n".encode())
            yield keyboard
        finally:
            os.close(keyboard)
            os.close(terminal)
            shell.send_signal(signal.SIGHUP)


def test_wrappers(lab: Lab) -> None:
    """These jobs are in another session, or in another group and without their environment."""
    member = lab.member().start()
    wrappers = [["sh", "-c", f"timeout 600 env -i sh -c '{JOB}'; true"], ["script", "-qc", JOB, "/dev/null"]]
    wrappers += [["sh", "-c", f"(setsid env -i sh -c '{JOB}' &); sleep 600"]]
    if os.geteuid() == 0:
        wrappers += [["su", "root", "-c", job] for job in [JOB, f"(timeout 600 sh -c '{JOB}' &); sleep 600"]]
    for wrapper in wrappers:
        for event in ["a loss", "SIGKILL"]:
            holder = lab.start("holder", *command(member, "lock job", *wrapper))
            job = take_pid()
            if event == "SIGKILL":
                holder.stop(signal.SIGKILL)
            revoke_all(member)
            wait_for_state(job, "Z", f"after {event} the job under {wrapper[0]} ends")


def test_job_outlives_its_wrapper(lab: Lab) -> None:
    member = lab.member().start()
    script = f"trap '' TERM; echo $PPID >wrapper; {JOB}"
    holder = lab.start("holder", *command(member, "lock job --grace 600s", "setsid", "--wait", "sh", "-c", script))
    wrapper, job = take_pid("wrapper"), take_pid()
    holder.terminate()
    wait_until("the wrapper is reaped", lambda: not Path(f"/proc/{wrapper}").exists())
    holder.stop(signal.SIGKILL)
    wait_for_state(job, "Z", "the job ends with the command")


def test_own_session_at_terminal(lab: Lab) -> None:
    member = lab.member().start()
    with typed(shlex.join(command(member, "lock job", "setsid", "--wait", "sh", "-c", f"sh -c '{JOB}'; true"))):
        job = take_pid()
        revoke_all(member)
        wait_for_state(job, "Z", "the job ends at a loss")


def test_orphans(lab: Lab) -> None:
    member = lab.member().start()
    script = f"(timeout 600 sh -c '{JOB}' &); trap '' TERM; sleep 600"
    holder = lab.start("holder", *command(member, "lock job", "sh", "-c", script))
    job = take_pid()
    holder.terminate()
    wait_for_state(job, "Z", "one in another group gets the signals of its program")
    if os.geteuid() == 0:
        script = f"su root -c \"sh -c '{JOB}'; true\" & until [ -s pid ]; do sleep 0.05; done"
        run(*command(member, "lock other --grace 200ms", "sh", "-c", script))
        expect("the job of an `su` that outlives the program ends before the release", state(take_pid()), "Z")


def test_foreign_orphan_stays(lab: Lab) -> None:
    """The command has a child from before its start, as after `helper & exec holdfast`."""
    helper = f"until [ -e runs ]; do sleep 0.05; done; (sh -c '{JOB}' &); touch left"
    holder = command(lab.member().start(), "lock job", "sh", "-c", "touch runs; until [ -e left ]; do sleep 0.05; done")
    with typed(shlex.join(["sh", "-c", f"({helper}) & exec {shlex.join(holder)}"]) + "; echo 1 >ended"):
        orphan, _ = take_pid(), take_pid("ended")
        expect("its orphan is not the program's", state(orphan) != "Z")
        os.kill(orphan, signal.SIGKILL)


def test_loss_while_stopping(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "queue put mail item"))
    run(*command(member, "partition configure work --partitions 1"))
    for words in ["queue work mail --finish 1h", "partition join work one --grace 1h"]:
        worker = lab.start("worker", *command(member, f"{words} --ttl 1h", "sh", "-c", f"trap '' TERM; {JOB}"))
        job = take_pid()
        worker.terminate()
        run(*command(member, "put time passes"))
        revoke_all(member)
        wait_for_state(job, "Z", f"`{words}` kills its program at the loss")


def with_few_tasks(user: int) -> list[str]:
    """The words before a command; none where that is not permitted."""
    limited = ["prlimit", "--nproc=30", "setpriv", "--reuid", str(user)]
    limited += ["--inh-caps", "+dac_override", "--ambient-caps", "+dac_override"]
    if attempt(*limited, "true").returncode == 0:
        return limited
    skip("a limit on tasks: no permission to change the user")
    return []


def test_limit_on_tasks_with_blocked_errors(lab: Lab) -> None:
    if not (limited := with_few_tasks(54322)):
        return
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 30"))
    os.mkfifo("errors")
    pipe = os.open("errors", os.O_RDWR | os.O_NONBLOCK)
    os.write(pipe, bytes(1 << 20))
    worker = lab.start("worker", *limited, "sh", "-c", 'exec "$@" 2>errors', "-",
                       *command(member, "partition join work one", "sleep", "600"))
    wait_until("it has no room for another program with its guard",
               lambda: len(descendants(worker.pid)) + len(os.listdir(f"/proc/{worker.pid}/task")) >= 29)
    jobs = [int(pid) for pid in descendants(worker.pid) if name_of(pid) == b"sleep"]
    expect("some programs run", jobs != [])
    revoke_all(member)
    for job in jobs:
        wait_for_state(job, "Z", "they are killed at the loss")
    os.close(pipe)


def test_limit_on_tasks_in_a_consumer_group(lab: Lab) -> None:
    if not (limited := with_few_tasks(54323)):
        return
    member = lab.member().start()
    run(*command(member, "topic configure events"))
    run(*command(member, "topic publish events --lines"), stdin="".join(f"{number}\n" for number in range(40)))
    words = "topic consume events all --group --partitions 24 --key-field 1"
    worker = lab.start("worker", *limited, *command(member, words, "sh", "-c", "echo processed; exec sleep 1"))
    wait_until("all are processed", lambda: not worker.is_running() or worker.output().count("processed") >= 40)
    expect("programs wait for the end of others", worker.is_running())


def test_limit_on_tasks(lab: Lab) -> None:
    if not (limited := with_few_tasks(54321)):
        return
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 30"))
    worker = lab.start("worker", *limited, *command(member, "partition join work one", "sleep", "600"))
    worker.wait_for_output("starting it again in [3-9] s")
    expect("it has no thread of Dispatch, which would wait for a further one without end",
           attempt("grep", "-hsv", "^holdfast", *Path(f"/proc/{worker.pid}/task").glob("*/comm")).stdout, "")
    run(*command(member, "partition configure work --drain one"))
    lab.start("other", *command(member, "partition join work two", "true"))
    wait_until("it has released its partitions", lambda: "one, 0," in run(*command(member, "partition members work")))
    expect("none of its programs runs", [pid for pid in descendants(worker.pid) if name_of(pid) == b"sleep"], [])


def test_script_ends_before_its_step(lab: Lab) -> None:
    """Otherwise it runs its next line, and exits with 0."""
    member = lab.member().start()
    run(*command(member, "queue put mail item"))
    script = f"timeout 600 sh -c '{JOB}'; true"
    for _ in range(20):
        worker = lab.start("worker", *command(member, "queue work mail --finish 0s", "sh", "-c", script))
        take_pid()
        worker.stop()
    expect("the item is not complete", run(*command(member, "queue status mail"))[:9], "1 waiting")


def test_guard_has_its_own_command_line(lab: Lab) -> None:
    holder = lab.start("holder", *command(lab.member().start(), "lock job", "sh", "-c", JOB))
    take_pid()
    expect("`pkill -f holdfast` misses it", b"program-guard" in map(name_of, children(holder.pid)))


def test_filter_finishes(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "queue put mail item"))
    script = "echo $$ >pid; { until [ -e go ]; do sleep 0.05; done; echo sent; } >fifo"
    os.mkfifo("fifo")
    program = ["sh", "-c", f"{{ read line; sleep 0.05; echo $line >output; }} <fifo & {script}"]
    worker = lab.start("worker", *command(member, "queue work mail --finish 1h", *program))
    take_pid()
    worker.terminate()
    run(*command(member, "put time passes"))
    Path("go").touch()
    worker.exit_code()
    expect("what writes the output of a finished program is not stopped with it", Path("output").exists())


def test_thread_dump(lab: Lab) -> None:
    member = lab.member().start()
    program = "trap 'echo dump' QUIT; echo $$ >pid; while sleep 0.05; do :; done"
    service = lab.start("service", *command(member, "service register web one --grace 200ms", "sh", "-c", program))
    take_pid()
    service.send_signal(signal.SIGQUIT)
    service.wait_for_output("dump")
    wait_until("the service is listed again", lambda: attempt(*command(member, "service list web")).stdout)
    expect("and runs on", service.is_running())


def test_check_that_cannot_be_killed(lab: Lab) -> None:
    without_kill = ["setpriv", "--bounding-set", "-kill"]
    as_nobody = "setpriv --reuid 65534"
    if attempt(*without_kill, *as_nobody.split(), "true").returncode != 0:
        skip("a check as another user: no permission")
        return
    flags = ["--health", f"echo $$ >pid; exec {as_nobody} sleep 600", "--health-interval", "2s"]
    words = command(lab.member().start(), "elect boss one")
    leader = lab.start("leader", *without_kill, *words, *flags, "--", "sleep", "600")
    check = take_pid()
    try:
        expect("the leader gives up", (leader.exit_code(), "health check has failed" in leader.output()), (1, True))
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.kill(check, signal.SIGKILL)


def test_daemon_stays_only_after_an_orderly_end(lab: Lab) -> None:
    member = lab.member().start()
    daemon_then = f"(setsid sh -c '{JOB}' &); trap 'exit 0' TERM; until [ -e go ]; do sleep 0.05; done; exit $0"
    for flag, event, stays in [("", "0", False), ("--keep-daemons", "0", True), ("--keep-daemons", "3", False),
                               ("--keep-daemons", "SIGTERM", False), ("--keep-daemons", "SIGKILL", False),
                               ("--keep-daemons", "a loss", False)]:
        holder = lab.start("holder", *command(member, f"lock job {flag}", "sh", "-c", daemon_then, event))
        daemon = take_pid()
        if event.isdigit():
            Path("go").touch()
        elif event == "a loss":
            revoke_all(member)
        else:
            holder.send_signal(signal.Signals[event])
        holder.exit_code()
        Path("go").unlink(missing_ok=True)
        if event == "SIGKILL":
            wait_for_state(daemon, "Z", "the guard kills the daemon")
            revoke_all(member)
        run(*command(member, "lock job", "true"))
        expect(f"`lock {flag}` after {event}: the daemon {'stays' if stays else 'has ended'}",
               state(daemon) != "Z", stays)
        if stays:
            os.kill(daemon, signal.SIGKILL)


def test_no_daemon_of_an_item_that_comes_again(lab: Lab) -> None:
    """A service manager signals the witness and the program before the command."""
    member = lab.member().start()
    run(*command(member, "queue put mail item"))
    script = f"trap 'exit 0' TERM; echo $$ >program; sh -c '{JOB}' & wait"
    worker = lab.start("worker", *command(member, "queue work mail --keep-daemons", "sh", "-c", script))
    program, child = take_pid("program"), take_pid()
    for pid in [int(run("pgrep", "-P", str(worker.pid), "signal-witness")), program]:
        os.kill(pid, signal.SIGTERM)
    worker.exit_code()
    expect("the item waits, and its child has ended",
           (run(*command(member, "queue status mail"))[:9], state(child)), ("1 waiting", "Z"))


def test_killed_guard(lab: Lab) -> None:
    """The command kills the family, but not the daemon of an earlier item, before the item can go to another worker."""
    member = lab.member().start()
    for item in ["daemon", "hang"]:
        run(*command(member, f"queue put mail {item}"))
    script = f"""item=$(cat); (setsid sh -c "echo \\$$ >$item; exec sleep 600" &)
        [ $item = daemon ] || {{ echo $PPID >guard; {JOB}; }}"""
    words = "queue work mail --keep-daemons --attempts 1 --limit 2"
    worker = lab.start("worker", *command(member, words, "sh", "-c", script))
    daemon, orphan, guard, job = map(take_pid, ["daemon", "hang", "guard", "pid"])
    os.kill(guard, signal.SIGKILL)
    worker.exit_code()
    expect("only the daemon is left", [state(pid) != "Z" for pid in [daemon, orphan, job]], [True, False, False])
    os.kill(daemon, signal.SIGKILL)
    expect("the item has failed", run(*command(member, "queue status mail")).startswith("0 waiting, 0 taken, 1 failed"))


def test_killed_command_and_guard(lab: Lab) -> None:
    script = f"echo $PPID >guard; sh -c '{JOB}'; true"
    holder = lab.start("holder", *command(lab.member().start(), "lock job", "sh", "-c", script))
    guard, job = take_pid("guard"), take_pid()
    wait_for_state(guard, "S", "the guard has completed the start")
    holder.send_signal(signal.SIGSTOP)
    os.kill(guard, signal.SIGKILL)
    holder.stop(signal.SIGKILL)
    wait_for_state(job, "Z", "the kernel kills the program's group")


def test_stopped_guard(lab: Lab) -> None:
    member = lab.member().start()
    lab.start("holder", *command(member, "lock job", "sh", "-c", f"kill -STOP $PPID; {JOB}"))
    job = take_pid()
    revoke_all(member)
    wait_for_state(job, "Z", "the program ends at a loss")


def test_watch_and_health_check_have_guards(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "put key value"))
    script = f"(setsid sh -c '{JOB}' &); sleep 600"
    for words in [command(member, "watch key --rev 1", "sh", "-c", script),
                  [*command(member, "elect boss one --health-interval 1h"), "--health", script, "--", "sleep", "600"]]:
        for number in [signal.SIGTERM, signal.SIGKILL]:
            process = lab.start("command", *words)
            job = take_pid()
            process.stop(number)
            wait_for_state(job, "Z", f"the orphan under `{words[1]}` ends at {number.name}")


def test_backup_command_has_a_guard(lab: Lab) -> None:
    Path("store").write_text(f"#!/bin/sh\ncd {Path.cwd()}; (setsid sh -c '{JOB}' &); sleep 600\n", encoding="utf-8")
    Path("store").chmod(0o755)
    member = lab.member("--backup-directory", "backups", "--backup-interval", "1s",
                        "--backup-command", Path("store").absolute(), "--backup-log-interval", "1h")
    member.start()
    job = take_pid()
    member.kill()
    wait_for_state(job, "Z", "its orphan ends with the member")


def test_forked_worker(lab: Lab) -> None:
    member = lab.member().start()
    Path("server.py").write_text("""import os, time
if os.fork() == 0:
    os.setsid()
    os.system(f"echo {os.getpid()} >pid")
time.sleep(600)
""")
    for number in [signal.SIGTERM, signal.SIGKILL]:
        holder = lab.start("holder", *command(member, f"lock job{number}", "python3", "server.py"))
        worker = take_pid()
        holder.stop(number)
        wait_for_state(worker, "Z", f"it ends at {number.name}")


def test_nested_commands(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "queue put mail item"))
    job = "echo $$ >pid; until [ -e go ]; do sleep 0.05; done"
    worker = command(member, "queue work mail --finish 1h", "sh", "-c", job)
    leader = lab.start("leader", *command(member, "elect boss one", *worker))
    take_pid()
    leader.terminate()
    run(*command(member, "put time passes"))
    Path("go").touch()
    leader.exit_code()
    expect("the inner command lets its item finish", run(*command(member, "queue status mail"))[:9], "0 waiting")


def test_helper_of_a_nested_command(lab: Lab) -> None:
    member = lab.member().start()
    inner = command(member, "lock job", "sh", "-c", "trap '' TERM; echo $$ >inner; exec sleep 600")
    script = f"sh -c '{JOB}' & exec {shlex.join(inner)}"
    leader = lab.start("leader", *command(member, "elect boss one", "sh", "-c", script))
    helper, _ = take_pid(), take_pid("inner")
    leader.terminate()
    wait_for_state(helper, "Z", "the child that the inner command has not started gets the signal")
    leader.stop(signal.SIGKILL)


def test_control_c_lets_the_program_of_watch_clean_up(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "put key value"))
    script = "trap 'sleep 0.5; echo 1 >cleaned; exit' INT; echo $$ >pid; while :; do sleep 0.05; done"
    with typed(shlex.join(command(member, "watch key --rev 1", "sh", "-c", script))) as keyboard:
        program = take_pid()
        os.write(keyboard, b"\x03")
        wait_for_state(program, "Z", "the program ends")
    expect("it has got no SIGTERM meanwhile", Path("cleaned").exists())


def test_suspension(lab: Lab) -> None:
    """`timeout` leaves the group that the terminal stops."""
    member = lab.member().start()
    for name, rest, keys in [("typed", "", b"\x1a"), ("reading", " &", b"")]:
        script = f"timeout 600 sh -c '{JOB}' & until [ -e {name} ]; do sleep 0.05; done; read line"
        with typed(shlex.join(command(member, f"lock {name}", "sh", "-c", script)) + rest) as keyboard:
            job = take_pid()
            Path(name).touch()
            os.write(keyboard, keys)
            wait_for_state(job, "T", "the job stops with its command")
            os.write(keyboard, b"kill -9 %1\n")
            wait_for_state(job, "Z", "and ends with it")


def test_control_z_without_a_shell(lab: Lab) -> None:
    """Nothing would continue a command that leads its session, as under `ssh -t`."""
    holder = command(lab.member().start(), "lock job", "sh", "-c", "echo $$ >pid; head -n1 >answer")
    with typed(f"exec {shlex.join(holder)}") as keyboard:
        take_pid()
        os.write(keyboard, b"\x1a17\n")
        expect("the program goes on", take_pid("answer"), 17)


def test_control_c_ends_a_script(lab: Lab) -> None:
    member = lab.member().start()
    script = f"echo $$ >shell; {shlex.join(command(member, 'lock job', 'sh', '-c', JOB))}; touch next"
    with typed(shlex.join(["bash", "-c", script])) as keyboard:
        shell, _ = take_pid("shell"), take_pid()
        os.write(keyboard, b"\x03")
        wait_for_state(shell, "Z", "the script ends")
    expect("its next step has not run", not Path("next").exists())


def test_prompt_in_a_pipeline(lab: Lab) -> None:
    holder = command(lab.member().start(), "lock job", "sh", "-c", "echo $$ >pid; head -n1 /dev/tty >answer")
    with typed(f"echo data | {shlex.join(holder)} 2>&1 | cat") as keyboard:
        take_pid()
        os.write(keyboard, b"17\n")
        expect("the program reads from the terminal", take_pid("answer"), 17)


def test_parent_ignores_sigchld(lab: Lab) -> None:
    holder = command(lab.member().start(), "lock job", "sh", "-c", "exit 3")
    expect("the exit code is the program's", attempt("env", "--ignore-signal=CHLD", *holder).returncode, 3)


def test_container(lab: Lab) -> None:
    """The command is process 1, and has no /tmp."""
    container = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if attempt(*container, "true").returncode != 0:
        skip("container: no permission for namespaces")
        return
    member = lab.member().start()
    foreign = attempt(*container[:-1], *command(member, "lock job", "true"))
    expect("no program starts with the /proc of the host",
           (foreign.returncode, "mount /proc" in foreign.stderr), (1, True))
    for _ in range(6):
        run(*command(member, "queue put mail item"))
    job = "cat /proc/[0-9]*/stat 2>/dev/null | grep -c ') Z '; true & exec sleep 0.1"
    read_only = ["sh", "-c", 'mount --bind /tmp /tmp && mount -o remount,bind,ro /tmp && exec "$@"', "sh"]
    zombies = run(*container, *read_only, *command(member, "queue work mail --limit 6", "sh", "-c", job)).split()
    expect("all items are processed, and orphans are reaped", (len(zombies), int(zombies[-1]) <= 2), (6, True))


def test_program_that_cannot_start(lab: Lab) -> None:
    member = lab.member().start()
    for name, text in [("broken", "#!/no/such/shell\n"), ("binary", "\x7fELF\0"), ("empty", ""), ("plain", "exit 3\n")]:
        Path(name).write_text(text, encoding="utf-8")
        Path(name).chmod(0o755)
    expect("a script needs no #!", attempt(*command(member, "lock job", "./plain")).returncode, 3)
    run(*command(member, "queue put mail item"))
    worker = command(member, "queue work mail --attempts 1")
    codes = [attempt(*worker, "--", program).returncode for program in ["./broken", "./binary", "./empty"]]
    status = run(*command(member, "queue status mail"))
    expect("the worker fails, and not its item", (codes, status), ([1, 1, 1], "1 waiting, 0 taken, 0 failed\n"))
    lab.start("leader", *command(member, "elect boss one", "sh", "-c", JOB))
    take_pid()
    standby = attempt(*command(member, "elect boss two", "./missing"))
    expect("a standby fails before it is needed", (standby.returncode, "not found" in standby.stderr), (1, True))


def test_events_after_the_end(lab: Lab) -> None:
    """The program has ended, and its child still runs, or its lock has still to be released."""
    member = lab.member().start()
    with_child = ["sh", "-c", f"(trap '' TERM; exec sh -c '{JOB}') & until [ -e go ]; do sleep 0.05; done"]
    service = lab.start("service", *command(member, "service register web one --grace 1h", *with_child))
    child = take_pid()
    Path("go").touch()
    wait_until("the address goes with the program", lambda: not attempt(*command(member, "service list web")).stdout)
    os.kill(child, signal.SIGKILL)
    expect("the exit code is the program's", service.exit_code(), 0)

    hanging = f"kill -STOP {member.process.pid}"
    done = attempt(*command(member, "lock job", "sh", "-c", hanging))
    member.process.send_signal(signal.SIGCONT)
    said = [line.partition(":")[0] for line in done.stderr.splitlines()]
    expect("an outage during the release does not change it", (done.returncode, said), (0, ["not released yet"]))


def test_delay_of_an_election(lab: Lab) -> None:
    member = lab.member().start()
    leader = lab.start("leader", *command(member, "elect boss one --lock-delay 10m", "sh", "-c", JOB))
    take_pid()
    leader.stop(signal.SIGKILL)
    revoke_all(member)
    standby = lab.start("standby", *command(member, "elect boss two", "true"))
    expect("--who shows the delay", "lock delay" in run(*command(member, "lock --who boss")))
    run(*command(member, "lock --clear boss"))
    expect("--clear ends it", standby.exit_code(), 0)
