"""The calls of the API, by the things that they touch. Only calls that need the role root are sent by root."""

import json

from growth_table import Bench, Job, Subject, prefix

from harness import encode, messages, wait_until
from harness.api import Message

CONSTANT, LINEAR = Job.CONSTANT, Job.LINEAR
# For calls that take microseconds.
OFTEN = 20

# The methods that have no row, and why.
NOT_MEASURED = {
    "they touch only the list of members": [
        "Cluster/MemberAdd", "Cluster/MemberRemove", "Cluster/MemberUpdate", "Cluster/MemberPromote",
        "Maintenance/MoveLeader", "Maintenance/Downgrade", "Upgrade/Finish"],
    "they touch nothing that grows": ["Health/Watch", "ServerReflection/ServerReflectionInfo"],
    "the cluster serves no other client then": ["Migration/Apply", "Migration/Digest", "Migration/Keys"],
}


def put(key: str, **fields: object) -> Message:
    return {"request_put": {"key": encode(key), **fields}}


def keys(bench: Bench, count: int) -> None:
    bench.put_all({"key": encode(f"k/{number:07}"), "value": encode(f"{number * 7919 % count:020}")}
                  for number in range(count))
    everything, one = prefix("k/"), {"key": encode("k/0000007")}
    earlier = bench.user.call("KV/Put", **one)["header"]["revision"]
    bench.measure("KV/Range of one key", CONSTANT, one, times=OFTEN)
    bench.measure("KV/Range that counts", CONSTANT, {**everything, "count_only": True}, times=OFTEN)
    bench.measure("KV/Range of a page", CONSTANT, {**everything, "limit": 100}, times=OFTEN)
    bench.measure("KV/Range of all", LINEAR, everything)
    by_value = {**everything, "sort_order": "DESCEND", "sort_target": "VALUE"}
    bench.measure("KV/Range sorted by value", LINEAR, by_value)
    bench.measure("KV/Range of a page of an old revision", LINEAR, {**everything, "limit": 100, "revision": earlier})
    with bench.measuring("KV/RangeStream of all", LINEAR):
        bench.user.grpc("KV/RangeStream", messages.encode(messages.RANGE_REQUEST, {"key": b"k/", "range_end": b"k0"}))
    bench.measure("KV/Put", CONSTANT, one, times=OFTEN)
    with bench.measuring("Batches/Send of 256 puts", CONSTANT):
        bench.user.grpc("Batches/Send", batch_of_puts(b"k/0000007"))
    transactions(bench, everything, {**by_value, "limit": 1000})
    with bench.measuring("Watch/Watch of all changes so far", LINEAR):
        bench.user.follow("Watch/Watch", {"create_request": {**everything, "start_revision": 1}}, b'"kv"', count)
    bench.measure("Inspect/Keys by folder", CONSTANT, times=OFTEN)
    bench.measure("Inspect/Keys of a folder", CONSTANT, {"name": encode("k/")}, times=OFTEN)
    bench.measure("Inspect/Changes", LINEAR, {"name": encode("k/")})
    bench.measure("Inspect/Revision", CONSTANT, times=OFTEN)
    for method in ["Inspect/Locks", "Inspect/Queues", "Inspect/Cluster", "Maintenance/Status", "Maintenance/Alarm",
                   "Cluster/MemberList", "Upgrade/Status", "Migration/Status", "Operations/Time"]:
        bench.measure(method, CONSTANT, times=OFTEN)
    with bench.measuring("Health/Check", CONSTANT):
        bench.user.grpc("Health/Check", b"")
    for method in ["Maintenance/Hash", "Maintenance/HashKV", "Maintenance/Snapshot", "Maintenance/Defragment"]:
        bench.measure(method, LINEAR, by=bench.root)
    quota = {"prefix": encode("k/"), "bytes": 1 << 30}
    bench.measure("Quotas/Set of their prefix", LINEAR, quota, by=bench.root)
    bench.measure("Quotas/Update", CONSTANT, {"quota": {**quota, "keys": count + 1}}, by=bench.root)
    bench.measure("Quotas/List", CONSTANT, times=OFTEN)
    unused = [{"request_delete_range": everything}] * 128
    bench.measure("KV/Txn with 128 deletions in its other branch, under a quota", CONSTANT,
                  {"success": [put("k/new")], "failure": unused})
    bench.measure("Audit/Configure of their prefix", CONSTANT, {"prefix": encode("k/")}, by=bench.root)
    bench.root.call("Audit/Configure", prefix=encode("k/"), disabled=True)
    deleted = bench.measure("KV/DeleteRange of all", LINEAR, everything, deleted_keys=count)
    bench.measure("KV/Txn that writes, and reads them 16 times as they were", LINEAR,
                  {"success": [put("x"), *[{"request_range": {**everything, "limit": 1, "revision": earlier}}] * 16]},
                  may_be_rejected=True)
    bench.measure("KV/Compact", LINEAR, {"revision": deleted["header"]["revision"]}, by=bench.root)


def transactions(bench: Bench, everything: Message, sorted_page: Message) -> None:
    unchanged = {**everything, "target": "MOD", "result": "LESS", "mod_revision": 1 << 40}
    write = put("x")
    bench.measure("KV/Txn that compares one key", CONSTANT,
                  {"compare": [{**unchanged, "range_end": ""}], "success": [write]}, times=OFTEN)
    once = {"compare": [unchanged], "success": [write]}
    bench.measure("KV/Txn that writes, and compares all", LINEAR, once)
    with bench.measuring("KV/Txn the same, 32 at once", LINEAR):
        bench.user.call_all("KV/Txn", [once] * 32)
    bench.measure("KV/Txn that writes, and compares all 16 times", LINEAR, {**once, "compare": [unchanged] * 16},
                  may_be_rejected=True)
    bench.measure("KV/Txn that writes, and reads 127 pages", CONSTANT,
                  {"success": [write, *[{"request_range": {**everything, "limit": 10}}] * 127]})
    bench.measure("KV/Txn that writes, and sorts all twice", LINEAR,
                  {"success": [write, *[{"request_range": sorted_page}] * 2]}, may_be_rejected=True)
    bench.measure("KV/Txn that only compares all 16 times", LINEAR, {"compare": [unchanged] * 16})
    bench.measure("KV/Txn that only sorts all twice", LINEAR, {"success": [{"request_range": sorted_page}] * 2})


def batch_of_puts(key: bytes) -> bytes:
    call = {1: ("method", "int"), 2: ("message", messages.PUT_REQUEST)}
    request: bytes = messages.encode({1: ("calls", [call])}, {"calls": [{"method": 2, "message": {"key": key}}] * 256})
    return request


def long_keys(bench: Bench, kilobytes: int) -> None:
    for number in range(128):
        bench.user.call("KV/Put", key=encode(f"k/{number:03}".ljust(1000 * kilobytes)))
        bench.user.call("KV/Put", key=encode(f"v/{number}"), value=encode("v" * 1000 * kilobytes))
    newest = {"request_range": {**prefix("k/"), "sort_order": "DESCEND", "limit": 1, "keys_only": True}}
    bench.measure("KV/Txn that writes, and sorts the keys twice", LINEAR, {"success": [put("x"), newest, newest]},
                  may_be_rejected=True)
    bench.measure("KV/Txn that only sorts the keys 32 times", LINEAR, {"success": [newest] * 32})
    bench.measure("KV/Txn that puts the values again", LINEAR,
                  {"success": [put(f"v/{number}", ignore_value=True) for number in range(128)]})
    same = {**prefix("v/"), "target": "VALUE", "value": encode("v" * 1000 * kilobytes)}
    bench.measure("KV/Txn that writes, and compares the values", LINEAR, {"compare": [same], "success": [put("x")]})
    bench.measure("Inspect/Keys", LINEAR, {"name": encode("k/")})
    bench.measure("KV/DeleteRange that returns 39 values", LINEAR, {**prefix("v/1"), "prev_kv": True})
    # Each 256 bytes of a long key count as a key.
    bench.measure("KV/DeleteRange of the keys", LINEAR, prefix("k/"), deleted_keys=128 * 1000 * kilobytes // 256)


def versions(bench: Bench, count: int) -> None:
    one = {"key": encode("key")}
    first = bench.user.call("KV/Put", **one)["header"]["revision"]
    for _ in range(count // 256):
        bench.user.grpc("Batches/Send", batch_of_puts(b"key"))
    old = {**one, "revision": first}
    bench.measure("KV/Range of the first", CONSTANT, old, times=OFTEN)
    bench.measure("KV/Txn that writes, and reads the first 127 times", CONSTANT,
                  {"success": [put("x"), *[{"request_range": old}] * 127]})
    bench.measure("Inspect/History", CONSTANT, {"name": one["key"]}, times=OFTEN)
    with bench.measuring("Watch/Watch of all", LINEAR):
        bench.user.follow("Watch/Watch", {"create_request": {**one, "start_revision": first}}, b'"kv"', count)
    last = bench.user.call("KV/Put", **one)["header"]["revision"]
    bench.measure("KV/Compact", LINEAR, {"revision": last}, by=bench.root)


def keys_of_a_lease(bench: Bench, count: int) -> None:
    def filled(lease: int) -> int:
        bench.put_all({"key": encode(f"{lease}/{number:07}"), "lease": lease} for number in range(count))
        return lease

    lease = filled(bench.lease())
    bench.measure("KV/Put with the lease", CONSTANT, {"key": encode("x"), "lease": lease}, times=5)
    bench.measure("KV/Txn of 16 puts with the lease", CONSTANT,
                  {"success": [put(f"x/{number}", lease=lease) for number in range(16)]})
    with bench.measuring("Lease/LeaseKeepAlive", CONSTANT):
        bench.user.follow("Lease/LeaseKeepAlive", {"ID": lease}, b"TTL")
    bench.measure("Lease/LeaseTimeToLive", CONSTANT, {"ID": lease}, times=OFTEN)
    bench.measure("Lease/LeaseTimeToLive with the keys", LINEAR, {"ID": lease, "keys": True})
    bench.measure("Lease/LeaseLeases", CONSTANT, times=5)
    bench.measure("Inspect/Leases", CONSTANT, times=OFTEN)
    bench.measure("Lock/Lock", CONSTANT, {"name": encode("etcd"), "lease": lease})
    bench.measure("Locks/Acquire", CONSTANT, {"name": "lock", "lease": lease}, times=5)
    bench.user.call("Partitions/Configure", group="group", settings={"partitions": 4})
    bench.measure("Partitions/Join", CONSTANT, {"group": "group", "member": {"name": "m"}, "lease": lease})
    bench.measure("Locks/Break", LINEAR, {"lease": lease})
    bench.measure("Lease/LeaseRevoke", LINEAR, {"ID": lease}, deleted_keys=count)
    lease = filled(bench.lease())
    with bench.measuring("KV/DeleteRange of the keys", LINEAR, deleted_keys=count):
        bench.user.call("KV/DeleteRange", **prefix(f"{lease}/"))


def leases(bench: Bench, count: int) -> None:
    granted = bench.leases(count)
    bench.put_all({"key": encode(f"k/{lease}"), "lease": lease} for lease in granted)
    bench.measure("Lease/LeaseGrant", CONSTANT, {"TTL": 3600}, times=OFTEN)
    bench.measure("Lease/LeaseLeases", LINEAR)
    bench.measure("Inspect/Leases", CONSTANT, times=OFTEN)
    bench.measure("Lease/LeaseRevoke", CONSTANT, {"ID": granted[0]})


def locks_of_a_lease(bench: Bench, count: int) -> None:
    lease = bench.lease()
    bench.user.call_all("Locks/Take", ({"names": [f"lock/{number}"], "lease": lease, "delay_milliseconds": 1000}
                                       for number in range(count)))
    bench.measure("Locks/Take", CONSTANT, {"names": ["another"], "lease": lease}, times=OFTEN)
    with bench.measuring("Lease/LeaseKeepAlive", CONSTANT):
        bench.user.follow("Lease/LeaseKeepAlive", {"ID": lease}, b"TTL")
    bench.measure("Inspect/Locks", CONSTANT, times=5)
    with bench.measuring("Lease/LeaseRevoke, until the delays have ended", LINEAR):
        bench.user.call("Lease/LeaseRevoke", ID=lease)
        bench.user.call("Locks/Take", names=[f"lock/{count - 1}"], lease=bench.lease(), wait_milliseconds=60_000)


def entries_of_a_lock(bench: Bench, count: int) -> None:
    granted = bench.leases(count + 1)
    taken = bench.user.call_all("Locks/Acquire", ({"name": "lock", "lease": lease} for lease in granted[1:]))
    holder = {"name": "lock", "token": min(int(one["token"]) for one in taken)}
    bench.measure("Locks/Acquire", CONSTANT, {"name": "lock", "lease": granted[0]})
    bench.measure("Locks/Wait of the holder", CONSTANT, holder, times=OFTEN)
    bench.measure("Locks/Describe", LINEAR, {"name": "lock"})
    bench.measure("Inspect/Locks", CONSTANT, times=5)
    bench.measure("Locks/Keep", CONSTANT, {**holder, "milliseconds": 1})
    bench.measure("Locks/Release", CONSTANT, holder)
    bench.measure("Locks/FinishRecovery", CONSTANT, by=bench.root)


def delays_of_a_semaphore(bench: Bench, count: int) -> None:
    permit = {"names": ["pool"], "mode": "PERMIT", "permits": 10_000, "delay_milliseconds": 600_000}
    granted = bench.leases(count + 1)
    bench.user.call_all("Locks/Take", ({**permit, "lease": lease} for lease in granted[1:]))
    bench.user.call_all("Lease/LeaseRevoke", ({"ID": lease} for lease in granted[1:]))
    bench.measure("Locks/Take", LINEAR, {**permit, "lease": granted[0]})
    bench.measure("Locks/Describe", LINEAR, {"name": "pool"})
    bench.measure("Lease/LeaseRevoke", LINEAR, {"ID": granted[0]})


def candidates(bench: Bench, count: int) -> None:
    name, granted = {"name": encode("name")}, bench.leases(count + 2)
    leader = bench.user.call("Election/Campaign", **name, lease=granted[0])["leader"]
    bench.put_all({"key": encode(f"name/{lease:x}"), "lease": lease} for lease in granted[2:])
    oldest = {**prefix("name/"), "sort_target": "CREATE", "sort_order": "ASCEND", "limit": 1}
    own = f"name/{granted[1]:x}"
    bench.measure("KV/Txn of etcd's mutex", LINEAR, {
        "compare": [{"key": encode(own), "target": "CREATE"}],
        "success": [put(own, lease=granted[1]), {"request_range": oldest}],
        "failure": [{"request_range": {"key": encode(own)}}, {"request_range": oldest}]})
    bench.measure("Election/Campaign of the leader", CONSTANT, {**name, "lease": granted[0]})
    bench.measure("Lock/Lock of the holder", CONSTANT, {**name, "lease": granted[0]})
    bench.measure("Election/Proclaim", CONSTANT, {"leader": leader, "value": encode("new")}, times=OFTEN)
    bench.measure("Election/Leader", CONSTANT, name, times=OFTEN)
    with bench.measuring("Election/Observe", CONSTANT):
        bench.user.follow("Election/Observe", name, b'"kv"')
    bench.measure("Inspect/Locks", CONSTANT, times=5)
    bench.measure("Lock/Unlock", CONSTANT, {"key": encode(own)})
    bench.measure("Election/Resign", CONSTANT, {"leader": leader})


def topic_messages(bench: Bench, count: int) -> None:
    def filled(name: str) -> Message:
        bench.user.call("Topics/Configure", topic=name)
        for _ in range(count // 1000):
            bench.user.call("Topics/Publish", topic=name, payloads=[encode("m" * 100)] * 1000)
        return {"topic": name}

    topic = filled("events")
    bench.measure("Topics/Publish", CONSTANT, {**topic, "payloads": [encode("m")]}, times=OFTEN)
    described = bench.measure("Topics/Describe", CONSTANT, topic, times=OFTEN)["topics"][0]
    first = int(described.get("first", 0))
    bench.measure("Topics/Commit", CONSTANT, {**topic, "consumer": "reader", "offset": first + 1})
    bench.measure("Inspect/Messages", CONSTANT, {"name": encode("events")}, times=OFTEN)
    with bench.measuring("Topics/Subscribe to all", LINEAR):
        bench.user.follow("Topics/Subscribe", {"topics": [{**topic, "offset": first}]}, b'"payload"', count)
    bench.measure("Topics/Delete", LINEAR, topic)
    topic = filled("shortened")
    bench.measure("Topics/Update to a retention of 10", LINEAR, {**topic, "messages": 10})
    bench.measure("Topics/Publish after that", LINEAR, {**topic, "payloads": [encode("m")]})
    bench.measure("Topics/Configure", LINEAR, topic)


def topics(bench: Bench, count: int) -> None:
    bench.user.call_all("Topics/Configure", ({"topic": f"t{number}"} for number in range(count)))
    first = bench.user.call("Topics/Publish", topic="t0", payloads=[encode("m")]).get("offset", 0)
    bench.user.call_all("Topics/Commit", ({"topic": "t0", "consumer": f"c{number}", "offset": first}
                                          for number in range(count // 10)))
    bench.measure("Topics/Describe of all", LINEAR)
    bench.measure("Topics/Publish", CONSTANT, {"topic": "t0", "payloads": [encode("m")]}, times=OFTEN)
    bench.measure("Topics/Delete", LINEAR, {"topic": "t0"})


def claims(bench: Bench, count: int) -> None:
    namespace, lease = {"name": "users", "indexes_owners": True}, bench.lease()
    bench.user.call("Unique/Define", namespace=namespace)

    def claiming(start: int, **fields: object) -> Message:
        return {"changes": [{"namespace": "users", "value": f"Name{number}", "owner": "owner", **fields}
                            for number in range(start, start + 25)]}

    bench.user.call_all("Unique/Change", (claiming(start) for start in range(0, count, 25)))
    bench.user.call_all("Unique/Change",
                        (claiming(count + start, lease=lease) for start in range(0, count // 100, 25)))
    bench.measure("Unique/Change", CONSTANT, claiming(2 * count))
    bench.measure("Unique/Find", CONSTANT, {"namespace": "users", "values": ["Name7"]}, times=OFTEN)
    bench.measure("Unique/List of a page", CONSTANT, {"namespace": "users", "limit": 100}, times=5)
    bench.measure("Unique/List of an owner", CONSTANT, {"namespace": "users", "owner": "owner", "limit": 100}, times=5)
    bench.measure("Unique/Namespaces", CONSTANT, times=OFTEN)
    bench.measure("KV/Put with the lease of 1 % of them", CONSTANT, {"key": encode("x"), "lease": lease}, times=5)
    bench.measure("Lease/LeaseRevoke of that lease", LINEAR, {"ID": lease})
    bench.measure("Unique/Update of a limit", LINEAR, {"namespace": {"name": "users", "claims_max": 10 * count}})
    version = bench.user.call("Unique/Namespaces", name="users")["namespaces"][0]["version"]
    with bench.measuring("Unique/Define of another policy", LINEAR):
        bench.user.call("Unique/Define", namespace={**namespace, "version": version, "steps": ["ascii-lowercase"]})
        wait_until("the claims are converted", lambda: "owner" in bench.user.call(
            "Unique/Find", namespace="users", values=[f"name{count - 1}"])["claims"][0])
    bench.measure("Unique/Remove", LINEAR, {"name": "users", "force": True})


def workers(bench: Bench, count: int) -> None:
    group, granted = {"group": "group"}, bench.leases(count + 1)
    bench.measure("Partitions/Configure", LINEAR, {**group, "settings": {"partitions": 20 * count}})

    def joining(number: int) -> Message:
        return {**group, "member": {"name": f"worker{number}"}, "lease": granted[number]}

    with bench.measuring("Partitions/Join of all, 32 at once", LINEAR):
        joined = bench.user.call_all("Partitions/Join", map(joining, range(count)))
    bench.measure("Partitions/Join", LINEAR, joining(count))
    bench.measure("Partitions/Table", LINEAR, group)
    bench.measure("Partitions/Plan", LINEAR, group)
    bench.measure("Partitions/Find", LINEAR, {**group, "key": encode("key")}, times=5)
    bench.measure("Inspect/Groups", LINEAR)
    bench.measure("Partitions/Release of a worker that leaves", LINEAR,
                  {**group, "member": joined[0]["member"], "leave": True})
    bench.measure("Lease/LeaseRevoke of a worker", LINEAR, {"ID": granted[1]})
    bench.measure("Partitions/Update", LINEAR,
                  {**group, "update": {"settings": {"draining": ["worker2"], "approval": "EVERYTHING"}}})
    plan = bench.user.call("Partitions/Plan", **group).get("plan", 0)
    bench.measure("Partitions/Decide", LINEAR, {**group, "decision": {"verdict": "APPROVE", "plan": plan}})
    with bench.measuring("Lease/LeaseRevoke of all workers, 32 at once", LINEAR):
        bench.user.call_all("Lease/LeaseRevoke", ({"ID": lease} for lease in granted[2:]))
    bench.measure("Partitions/Remove", LINEAR, group)
    loaded = {"group": "loaded"}
    bench.user.call("Partitions/Configure", **loaded, settings={"partitions": 20 * count, "assignor": "LOAD"})
    member = bench.user.call("Partitions/Join", **joining(0) | loaded)["member"]
    epoch = bench.user.call("Partitions/Find", **loaded, partitions=[0])["places"][0].get("epoch", 0)
    loads = [{"partition": number, "epoch": epoch, "load_milli": 1000} for number in range(512)]
    bench.measure("Partitions/Report", LINEAR, {**loaded, "member": member, "loads": loads})
    bench.measure("Partitions/Loads", LINEAR, loaded)


def users(bench: Bench, count: int) -> None:
    root, no_password = bench.root, {"no_password": True}

    def permission(number: int) -> Message:
        return {"permType": "READWRITE", **prefix(f"p/{number:05}/")}

    root.call_all("Auth/RoleAdd", [{"name": f"role{number}"} for number in range(count // 16)])
    root.call_all("Auth/RoleGrantPermission",
                  [{"name": "role0", "perm": permission(number)} for number in range(count)])
    root.call_all("Auth/UserAdd", [{"name": f"user{number}", "options": no_password} for number in range(count)])
    root.call_all("Auth/UserGrantRole", [{"user": f"user{number}", "role": "role0"} for number in range(count)]
                  + [{"user": "ann", "role": f"role{number}"} for number in range(count // 16)])
    root.call("Auth/UserRevokeRole", name="ann", role="all")
    bench.measure("Auth/Authenticate", CONSTANT, {"name": "ann", "password": "secret"})
    bench.user.log_in()
    bench.measure("KV/Txn of 128 puts", LINEAR, {"success": [put(f"p/{number:05}/") for number in range(128)]})
    bench.measure("Inspect/Keys", LINEAR, {"name": encode("p/")})
    bench.measure("Auth/UserGet", LINEAR, {"name": "ann"})
    bench.measure("Auth/RoleGet", LINEAR, {"role": "role0"})
    bench.measure("Auth/AuthStatus", CONSTANT, times=OFTEN)
    for method, fields in [
        ("Auth/UserList", {}), ("Auth/RoleList", {}), ("Migration/Rules", {}),
        ("Migration/Leases", {"ids": [1]}),
        ("Auth/UserAdd", {"name": "new", "password": "secret"}), ("Auth/RoleAdd", {"name": "new"}),
        ("Auth/UserChangePassword", {"name": "new", "password": "other"}),
        ("Auth/UserGrantRole", {"user": "new", "role": "role0"}),
        ("Auth/UserRevokeRole", {"name": "new", "role": "role0"}),
        ("Auth/RoleGrantPermission", {"name": "role0", "perm": permission(count)}),
        ("Auth/RoleRevokePermission", {"role": "role0", **prefix("p/00000/")}),
        ("Certificates/Accept", {"user": "new", "key_hash": encode("a" * 32)}),
        ("Certificates/Revoke", {"user": "new", "key_hash": encode("a" * 32)}),
        ("Auth/UserDelete", {"name": "new"}), ("Auth/RoleDelete", {"role": "role0"}), ("Auth/AuthDisable", {}),
    ]:
        bench.measure(method, LINEAR, fields, by=root)
    root.token = ""
    bench.measure("Auth/AuthEnable", LINEAR, by=root)


def small_records(bench: Bench, count: int) -> None:
    user, root = bench.user, bench.root
    user.call_all("Fences/Advance", ({"resource": encode(f"f{number}"), "token": 1} for number in range(count)))
    user.call_all("Unique/Allocate", ({"sequence": f"s{number}", "count": 1} for number in range(count)))
    user.call_all("Operations/Open", [{}] * count)
    root.call("Audit/Configure", prefix=encode("a/"))
    bench.put_all({"key": encode(f"a/{number}")} for number in range(count))
    fence = {"resource": encode("f0"), "token": 2}
    bench.measure("Fences/Advance", CONSTANT, fence, times=OFTEN)
    bench.measure("Keys/Add", CONSTANT, {"key": encode("a/count"), "amount": 1}, times=OFTEN)
    bench.measure("Keys/PutWithTTL", CONSTANT, {"key": encode("a/code"), "ttl_milliseconds": 600_000}, times=OFTEN)
    bench.measure("Fences/Check", CONSTANT, fence, times=OFTEN)
    bench.measure("Unique/Allocate", CONSTANT, {"sequence": "s0", "count": 1}, times=OFTEN)
    client = bench.measure("Operations/Open", CONSTANT, times=OFTEN)["client"]
    request = f"c/{client}/1"
    user.send("KV/Txn", {"success": [put("x"), {"request_range": prefix("a/")}]}, {"holdfast-request-id": request})
    bench.measure("Operations/Outcome", CONSTANT, {"id": request}, times=OFTEN)
    bench.measure("Operations/Close", CONSTANT, {"client": client})
    bench.measure("Audit/Ranges", CONSTANT, by=root, times=OFTEN)
    bench.measure("Audit/Read of one key", LINEAR, {"name": encode("a/0"), "exact": True}, by=root)
    for table in ["fences", "sequences", "client-ids", "audit"]:
        bench.measure(f"Quotas/Clear {table}", LINEAR, {"table": table}, by=root)


def quotas(bench: Bench, count: int) -> None:
    bench.root.call_all("Quotas/Set", ({"prefix": encode(f"q/{number}/"), "keys": 1000} for number in range(count)))
    bench.measure("Quotas/Set", LINEAR, {"prefix": encode("new/"), "keys": 1}, by=bench.root)
    bench.measure("Quotas/List", LINEAR)
    bench.measure("KV/Txn of 128 puts", CONSTANT, {"success": [put(f"q/{number}/key") for number in range(128)]})


def queue_items(bench: Bench, count: int) -> None:
    bench.put_all({"key": encode(f"jobs/{10 ** 15 + number}"), "value": encode(json.dumps(number))}
                  for number in range(count))
    bench.measure("Inspect/Queues", CONSTANT, {"name": encode("jobs"), "exact": True}, times=5)
    # All but the last item are taken.
    bench.put_all({"key": encode(f"jobs.taken/{10 ** 15 + number}")} for number in range(count - 1))
    queue, mark = {"queue": encode("jobs"), "own_ids": True}, encode("m" * 16)
    bench.measure("Queues/Wait", CONSTANT, queue, times=5)
    taken = bench.measure("Queues/Take", CONSTANT, {**queue, "lease": bench.lease(), "mark": mark})
    item = {"queue": queue["queue"], "id": taken["id"]}
    bench.measure("Queues/Finish", CONSTANT, {**item, "action": "FAIL", "token": taken["token"], "mark": mark})
    bench.measure("Queues/Status", LINEAR, queue)
    bench.measure("Queues/Failed", CONSTANT, queue, times=5)
    bench.measure("Queues/Retry", CONSTANT, item)
    bench.measure("Queues/Clean", LINEAR, queue)


SUBJECTS = [
    Subject("keys", 50_000, keys),
    Subject("kB in each of 128 keys and values", 100, long_keys),
    Subject("versions of a key", 25_600, versions),
    Subject("keys of a lease", 30_000, keys_of_a_lease),
    Subject("leases", 5_000, leases),
    Subject("locks of a lease", 400, locks_of_a_lease),
    Subject("entries of a lock", 900, entries_of_a_lock),
    Subject("delays of a semaphore", 500, delays_of_a_semaphore),
    Subject("candidates", 1_000, candidates),
    Subject("messages", 30_000, topic_messages),
    Subject("topics, one with a tenth as many consumers", 1_000, topics),
    Subject("claims", 5_000, claims),
    Subject("workers with 20 partitions each", 80, workers),
    Subject("users and permissions", 200, users),
    Subject("fences, sequences, client IDs and audit records", 1_000, small_records),
    Subject("quotas", 400, quotas),
    Subject("items of a queue", 20_000, queue_items),
]
