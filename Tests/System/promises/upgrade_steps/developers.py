"""The steps for those who write scripts and clients, in the order of the changelog. See functions.sh."""

from step import Step, python

TOPIC = "holdfast topic configure t\n"
ITEM = "holdfast queue put mail item\n"

PROGRAMS = [
    Step("follow the program's name", 'is "$(holdfast lock job [-echo ran --ttl 5-]{+--ttl 5 echo ran+})" ran',
         "found 'ran --ttl 5'"),
    Step("appears only at the failover", """
         holdfast lock job -- sh -c 'touch held; sleep 3; cp /bin/true late' &
         eventually rm held; holdfast lock job -- [-./late-]{+sh -c 'exec ./late'+}""", "late"),
    Step("leaves a daemon", """
         holdfast lock job {+--keep-daemons+} -- sh -c 'setsid sleep 600 & echo $! >pid; sleep 0.5'
         stays 1 kill -0 $(cat pid)""", "No such process"),
    Step("through `$PPID`", """
         holdfast lock job -- sh -c 'echo [-$PPID-]{+$(ps -o ppid= $PPID)+} >pid' &
         wait $!; is $(cat pid) $!""", "instead of"),
    Step("relies on another user", """
         holdfast lock job --user app:pw -- {+env HOLDFAST_USER=root:pw+} holdfast put key value""",
         "permission denied", "enable_authentication; add_user app 'readwrite --lock job'"),
    Step("a service manager", """
         exits_with 124 timeout --foreground --kill-after 8 3 holdfast queue work mail {+--finish 1s+} -- sleep 600""",
         "exit code 137", ITEM),
    Step("completes its work after SIGTERM", """
         run_until 'rm ran' holdfast queue work mail --finish [-1s-]{+20s+} -- sh -c 'trap "" TERM; touch ran; sleep 3'
         has "0 waiting, 0 taken" "$(holdfast queue status mail)" """, "1 waiting", ITEM),
    Step("exits before its children", """
         holdfast queue work mail --limit 1 {+--keep-daemons+} -- sh -c 'setsid sleep 600 & sleep 0.5'
         has "0 waiting, 0 taken" "$(holdfast queue status mail)" """, "left processes running", ITEM),
    Step("leaves a process running", """
         echo 'test -e pid || { setsid sleep 600 >/dev/null 2>&1 & echo $! >pid; sleep 0.3; }' >helper
         {+sh helper+}
         holdfast lock job --health-interval 2s --health '[-sh helper; -]true' -- sleep 5
         kill -0 $(cat pid)""", "No such process"),
    Step("the program of `watch`", """
         run_until 'test -e pid && sleep 1' \\
             holdfast watch key --rev 2 -- sh -c '[-echo $$ >pid; exec sleep 600-]{+sleep 600 & echo $! >pid+}'
         stays 1 kill -0 $(cat pid)""", "No such process", "holdfast put key value"),
    Step("in a PID namespace", "unshare --pid --fork {+--mount-proc+} holdfast lock job -- true", "/proc"),
    Step("writes to etcd under a lock", """
         holdfast lock job -- {+env -u HOLDFAST_FENCE+} holdfast put key value --endpoints 127.0.0.1:3379""",
         "token", "start_etcd"),
    Step("as many operations", r"""
         start_etcd --max-txn-ops [-128-]{+129+}; export HOLDFAST_ENDPOINTS=127.0.0.1:3379
         { echo; seq 128 | sed 's/.*/put key& value/'; } >script
         holdfast lock job -- holdfast txn script
         is "$(value key1)" value""", "too many operations"),
]

LOCKS = [
    Step("in `lock --list`", 'hold holdfast/feeds/f; has feeds/f "$(holdfast lock --list {+holdfast/+})"', "is not in"),
    Step("`lease revoke` returns", """
         hold job --ttl 600; kill -STOP $!
         holdfast lease revoke $(holdfast lease list | tail -1) {+--now+}
         exits_with 0 holdfast lock job --wait 0s -- true""", "exit code 75"),
    Step("use elections or `lock --etcd`", """
         hold job; [-$OLD-]{+exits_with 124 timeout 3 holdfast+} lock job --etcd -- true""", None),
    Step("takes `ETCD_LOCK_REV`", """
         holdfast lock job --etcd -- sh -c 'touch held; sleep 3' &
         eventually rm held
         holdfast lock job --etcd -- sh -c 'holdfast get $ETCD_LOCK_KEY -w json >key
             echo [-$ETCD_LOCK_REV-]{+$HOLDFAST_LOCK_TOKEN+} >revision'
         has "create_revision\\":$(cat revision)," "$(cat key)" """, "is not in"),
    Step("asks for the winner", """
         holdfast elect e first --ttl 2 --lock-delay 60s -- sh -c 'touch ran; exec sleep 600' &
         first=$!; eventually rm ran
         holdfast elect e second --lock-delay 60s -- true &
         kill -KILL $first; sleep 6
         [-has-]{+lacks+} second "$(timeout 2 holdfast elect e --observe)" """, "'second' is not in"),
    Step("the minimum time of a running holder", """
         holdfast lock job --min-hold 1h -- sh -c '
             echo $HOLDFAST_LOCK_TOKEN >token; until [ -e end ]; do sleep 0.1; done' &
         eventually test -s token
         post /holdfast/v1/locks/keep '{"name": "job"{+, "token": '$(cat token)'+}}'
         touch end; wait $!; exits_with 0 holdfast lock job --wait 0s -- true""", "exit code 75"),
    Step("a list of tokens", "[-$OLD-]{+holdfast+} lock a=1,held/b -- $OLD put key value", "STALE_TOKEN"),
]

QUEUES = [
    Step("write `QUEUE/ID` themselves", """
         exits_with 0 timeout 10 holdfast queue work mail {+--own-ids+} --limit 1 -- cat""", "exit code (124|1) ",
         "holdfast put mail/1 item"),
    Step("retried at once", """
         exits_with 0 timeout 12 holdfast queue work mail --limit 5 {+--retry-delay 0s+} -- false""",
         "exit code 124", ITEM),
    Step("`jobs/t19`", """
         holdfast queue work jobs/t19 --limit 1 -- cat
         holdfast queue put jobs/[-t19-]{+team-19+} item""", "t19", "holdfast queue put jobs/t19 item"),
]

FOLLOW = "feed follow search app/ --prefix -- sh -c 'if grep -q .; then touch ran; fi'"
BOTH = "consume t billing; consume t billing --group --partitions 1"

CONSUMERS = [
    Step("the same `--consumer`", """
         holdfast topic subscribe t --consumer c >printed &
         eventually grep first printed; kill -9 $!; holdfast topic publish t next
         exits_with 0 timeout 5 holdfast topic subscribe t --consumer [-c-]{+other+} --limit 1 >second""",
         "exit code 124", TOPIC + "holdfast topic publish t first"),
    Step("that you gave with `--hex`", """
         {+holdfast role grant-permission app readwrite --consume t+}
         holdfast topic subscribe t --consumer c --no-follow --user app:pw >printed""", "permission denied",
         TOPIC + """holdfast topic publish t first; enable_authentication
         add_user app 'readwrite --hex 00686f6c64666173742f746f7069632f7400 --prefix'"""),
    Step("into a pipe", """
         is "$(holdfast topic subscribe t --consumer c --no-follow {+--at-most-once+})" first""",
         "--at-most-once", TOPIC + "holdfast topic publish t first"),
    Step("must join a group", """
         consume t billing --group --key-field 1; holdfast topic publish t "bob desk"
         run_until 'rm ran' [-$OLD-]{+holdfast+} topic consume t billing --group --key-field 1 -- touch ran""",
         "in another way", TOPIC),
    Step("other workers have used", "{+holdfast partition remove g+}\nconsume t g --group --partitions 1",
         "other workers have used", TOPIC + """holdfast partition configure g --partitions 1
         run_until 'rm ran' holdfast partition join g worker --rejoin 0s -- sh -c 'touch ran; exec sleep 600'"""),
    Step("names a position", """
         consume t billing --group --partitions 1 --key-field 1
         has billing/0-of-1-[-by-]{+key+}-1 "$(holdfast topic info t)" """,
         "is not in", TOPIC),
    Step("the owner of a key", """
         {+consume t billing --group --key-field 1+}
         holdfast partition explain billing --key ann""", "no known partition",
         TOPIC + "consume t billing --group --key-field 1"),
    Step("`HOLDFAST_OFFSET` as a number", """
         run_until 'rm ran' holdfast topic consume t c --batch 9 -- \\
             sh -c 'test "${HOLDFAST_OFFSET{+%..*+}}" -gt 0 && touch ran'""", "has not happened",
         TOPIC + "holdfast topic publish t first"),
    Step("lack the `--key-field`", "consume t billing --group --key-field 3 {+--key-optional+}", "--key-optional",
         TOPIC),
    Step("have the same name", """
         {+holdfast topic reset t billing --forget+}
         holdfast topic reset t billing --to oldest""", "both a consumer and a group", TOPIC + BOTH),
    Step("have the same name", """
         {+holdfast topic reset t billing/0-of-1 --forget; holdfast partition remove billing+}
         holdfast topic reset t billing --to oldest; consume t billing""", "both a consumer and a group", TOPIC + BOTH),
    Step("follow one feed", f"""
         holdfast put app/1 value; run_until 'rm ran && sleep 1' holdfast {FOLLOW}
         holdfast put app/2 value; run_until 'rm ran' [-$OLD-]{{+holdfast+}} {FOLLOW}""", "for other keys"),
    Step("follow one feed", f"""
         holdfast put app/1 value; run_until 'rm ran && sleep 1' holdfast {FOLLOW}
         {{+holdfast feed delete search+}}
         holdfast put app/2 value; run_until 'rm ran' $OLD {FOLLOW}""", "for other keys"),
]

USERS = "holdfast unique configure users\n"
IMPORTED = '; has account-7 "$(holdfast unique get users ann)"'

NAMES = [
    Step("the step `email`", """
         {+holdfast unique configure mail --steps email,ascii-lowercase --dry-run
           holdfast unique configure mail --steps email,ascii-lowercase
           fails+} holdfast unique claim mail ann@x.org 2""", None,
         "holdfast unique configure mail --steps email; holdfast unique claim mail Ann@x.org 1"),
    Step("without one of its steps", "{+holdfast unique configure users --steps unicode+}\n"
         + python('holdfast.create_namespace("users", ["unicode"])'), "without the steps", USERS),
    Step("without one of its steps", python('holdfast.create_group("g", [-8-]{+2+})'), "with 2 partitions",
         "holdfast partition configure g --partitions 2"),
    Step("reserve a word", "holdfast unique configure mail --steps email --reserved [-admin,-]root@x.org", "admin"),
    Step("with other rules", "holdfast unique import users export.csv {+--keep-rules+}" + IMPORTED, "--keep-rules",
         USERS + """holdfast unique configure old --steps trim; holdfast unique claim old ann account-7
         holdfast unique export old >export.csv"""),
    Step("without a header", "holdfast unique import users file --columns 1,2 {+--header 0+}" + IMPORTED, "--header",
         USERS + r"printf 'ann,account-7\nbob,sales\n' >file"),
    Step("beside other columns", "holdfast unique import users file {+--columns name,id+}" + IMPORTED, "--columns",
         USERS + r"printf 'id,name,active\naccount-7,ann,true\naccount-8,bob,true\n' >file"),
    Step("an aligned table", "holdfast unique import users [-table-]{+csv+}" + IMPORTED, "CSV", USERS + r"""
         printf ' username |    id\n----------+-----------\n ann      | account-7\n(1 row)\n' >table
         printf 'username,id\nann,account-7\n' >csv"""),
]

COMMAND_LINES = [
    Step("`-h` or `--help`", "exits_with 0 holdfast [-put key --help-]{+help put+}", "exit code 2"),
    Step("is misspelt", "[-ETCDCTL_PEERS-]{+HOLDFAST_ENDPOINTS+}=127.0.0.1:2379 holdfast put key value",
         "ETCDCTL_PEERS"),
    Step("is misspelt", "HOLDFAST_[-ENDPOINT-]{+ENDPOINTS+}=127.0.0.1:2379 holdfast put key value",
         "HOLDFAST_ENDPOINT"),
    Step("by leaving it out", """
         holdfast quota set prefix app/ --writes 100 {+--keys 0+}
         holdfast put app/1 value; holdfast put app/2 value""", "quota", "holdfast quota set prefix app/ --keys 1"),
    Step("replace a list", """
         holdfast partition configure g --drain second {+--undrain first+}
         lacks first "$(holdfast partition show g)" """, "'first' is in",
         "holdfast partition configure g --partitions 2 --drain first"),
    Step("replace a list", """
         holdfast unique configure users --reserved root {+--unreserve admin+}
         holdfast unique claim users admin 1""", "reserved", "holdfast unique configure users --reserved admin"),
    Step("`--balance load`", "holdfast partition configure g --balance load {+--assignor sticky+}",
         "add --assignor sticky", "holdfast partition configure g --partitions 2 --assignor manual"),
    Step("begin inside a word", r"""
         printf '\nput key [-a="b c"-]{+"a=b c"+}\n' | holdfast txn
         is "$(value key)" 'a=b c'""", "unexpected argument"),
    Step("is not UTF-8", r"""
         printf '# caf\xe9\n\nput key value\n' {+| iconv -f latin1 -t utf-8+} | holdfast txn""", "UTF-8"),
    Step("`responses[].response_put`", r"""
         printf '\nput key value\n' | holdfast txn -w json |
             python3 -c 'import json; json.loads(input())["responses"][0]{+["Response"]+}["response_put"]'""",
         "KeyError"),
    Step("`lock --clear`", "hold job; exits_with [-0-]{+1+} holdfast lock --clear job", "exit code 1"),
    Step("`lock --clear`", "echo nonsense | exits_with [-0-]{+1+} holdfast watch --interactive", "exit code 1"),
    Step("to begin at 1", """
         member_from_setup; first=$(holdfast unique allocate orders)
         is "$(holdfast unique allocate orders)" [-2-]{+$((first + 1))+}""", r"found '\d{16}'"),
]

PYTHON = [
    Step("keeps running in its block", python("""
         member = int(open("2379.pid").read())
         with contextlib.suppress(LockLost), holdfast.lock("job", ttl=2{+, max_hold=5+}) as lock:
             os.kill(member, signal.SIGSTOP)
             lock.lost.wait()
             time.sleep(1)
             os.kill(member, signal.SIGCONT)
             subprocess.run("holdfast lock job --wait 15s -- touch ran", shell=True)
         assert os.path.exists("ran"), "the next holder waits" """), "the next holder waits"),
    Step("outside any block", python("""
         def report():
             {+with holdfast.independent(): +}holdfast.put("status", "up")
         with contextlib.suppress(LockLost), holdfast.lock("job"), ThreadPoolExecutor() as pool:
             revoke_leases()
             job = pool.submit(report)
         job.result()"""), "InvalidRequest"),
    Step("a thread or pool outlives", python("""
         pool = ThreadPoolExecutor(1)
         with contextlib.suppress(LockLost), holdfast.lock("job") as lock:
             pool.submit(time.time).result()
             revoke_leases()
             lock.lost.wait()
         with holdfast.lock("job") as lock:
             job = pool.submit(holdfast{+.under(lock)+}.put, "key", "value")
             job.exception()
         job.result()"""), "InvalidRequest"),
    Step("a generator holds a lock", python("""
         def steps():
             with holdfast.lock("job") as lock:
                 yield lock
                 holdfast{+.under(lock)+}.put("key", "stale")
         def go_on():
             with holdfast.lock("other"):
                 next(generator, None)
         lock = next(generator := steps())
         revoke_leases()
         lock.lost.wait()
         ThreadPoolExecutor().submit(go_on).exception()
         stored = post("/v3/kv/range", key=b"key").get("kvs")
         assert not stored, "written without the lock" """), "written without the lock"),
    Step("Python 3.10", "[-PYTHON=$PYTHON_3_10-] " + python("""
         async def work(holdfast, cleans_up):
             async with holdfast.lock("job"):
                 try:
                     revoke_leases()
                     await asyncio.sleep(60)
                 finally:
                     cleans_up.set()
                     await asyncio.sleep(60)
         async def main():
             async with AsyncClient() as holdfast:
                 task = asyncio.create_task(work(holdfast, cleans_up := asyncio.Event()))
                 await cleans_up.wait()
                 task.cancel()
                 with contextlib.suppress(asyncio.CancelledError):
                     await task
         asyncio.run(main())"""), "LockLost"),
    # Of several crashes, one comes within 5 ms of a commit also on a busy machine.
    Step("at most one message", "for crash in $(seq 10 10 50); do\nexport crash\n" + python("""
         with holdfast.consume("t", "mailer", ttl=2) as messages:
             for message in messages:
                 if message.text == os.environ["crash"]:
                     os._exit(0)
                 {+messages.commit()+}""") + 'has "next offset $crash," "$(holdfast topic info t)"; done', "is not in",
         TOPIC + "seq 60 | holdfast topic publish t --lines"),
]

PUT = '"success": [{"request_put": {"key": "YQ=="}}]'

PROTOCOLS = [
    Step("has unknown fields", f"""post /v3/kv/txn '{{[-"comment": "mine", -]{PUT}}}'""", "comment"),
    Step("has unknown fields", f"""
         post /v3/kv/txn '{{"compare": [{{"key": "YQ==", {{+"target": "MOD", +}}"mod_revision": 5}}], {PUT}}}'""",
         "target"),
    Step("unknown metadata", """post /v3/kv/put '{"key": "YQ=="}' [--H 'holdfast-trace: 7'-]""", "holdfast-trace"),
    Step("differ only in their percent-encoding", """
         put() { post /v3/kv/put "$1" -H "Grpc-Metadata-Holdfast-Request-Id: u/$2;expires=86400000"; }
         put '{"key": "YQ=="}' a/b; put '{"key": "Yg=="}' a%{+25+}2Fb""", "OPID_MISMATCH"),
    Step("finds `holdfast.proto`", "ls $SOURCES/[-EtcdAPI-]{+API/HoldfastAPI+}/Protos/holdfast/v1/holdfast.proto",
         "No such file"),
]

STEPS = [*PROGRAMS, *LOCKS, *QUEUES, *CONSUMERS, *NAMES, *COMMAND_LINES, *PYTHON, *PROTOCOLS]
