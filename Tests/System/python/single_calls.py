"""Request IDs, additions, keys with a TTL and several claims: the Python client and the commands with a real member."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

from client import command, connect, raises
from holdfast_client import (
    AsyncClient,
    Condition,
    Conflict,
    Delete,
    Enqueue,
    InvalidRequest,
    Outcome,
    PermissionDenied,
    Put,
    Settings,
    Taken,
)

from harness import Failure, Lab, expect, run, wait_until
from harness.checks import DEADLINE_SECONDS


def error_of(kind, call):
    try:
        call()
    except kind as error:
        return error
    raise Failure(f"{kind.__name__} was not raised")


def test_request_ids(lab: Lab) -> None:
    member = lab.member().start()

    def order():
        with connect(member) as holdfast:
            return [
                holdfast.put("orders/17", "paid", request_id="pay 17, é"),
                holdfast.compare_and_set("first", None, "17", request_id="first-17"),
                holdfast.transaction([Condition.value("t", None)], [Put("t", "1")], request_id="t-17"),
                holdfast.delete("old", request_id="delete-17"),
                holdfast.publish("events", "paid", request_id="event-17"),
                holdfast.claim("users", "ann", "7", request_id="claim-17"),
                holdfast.rename_claim("users", "ann", "anna", "7", request_id="rename-17"),
                holdfast.add("sold", request_id="sold-17"),
                holdfast.put("code", "1", ttl=600, request_id="code-17"),
            ]

    with connect(member) as holdfast:
        holdfast.create_topic("events")
        holdfast.create_namespace("users")
        holdfast.put("old", "")
        first = order()
        revision = holdfast.put("old", "again")
        expect("another client gets the first results", order(), first)
        run(*command(member, "put", "orders/17", "paid", "--request-id", "pay 17, é"))
        expect("neither it nor the command has written", holdfast.get_prefix("").revision, revision)
        error = error_of(InvalidRequest, lambda: holdfast.put("orders/17", "other", request_id="first-17"))
        expect("other contents", (error.code, error.outcome), ("OPID_MISMATCH", Outcome.NOT_APPLIED))
        for text in ["", "x" * 129, "a;expires=1"]:
            with raises(f"the ID {text[:12]!r}", ValueError):
                holdfast.put("a", "", request_id=text)


def test_additions(lab: Lab) -> None:
    member = lab.member().start()
    with connect(member) as holdfast:

        def take(_):
            try:
                return holdfast.add("stock", -1, minimum=0)
            except Conflict as error:
                return error.code

        expect("a missing key is 0", holdfast.add("stock", 20, maximum=20), 20)
        with ThreadPoolExecutor(8) as pool:
            results = list(pool.map(take, range(30)))
        expect("each item is sold once",
               sorted(map(str, results)), sorted([*map(str, range(20)), *["OUT_OF_RANGE"] * 10]))
        holdfast.put("text", "seven")
        expect("no number", error_of(Conflict, lambda: holdfast.add("text")).code, "EXISTS")
        holdfast.put("high", str(2**63 - 1))
        expect("an overflow", error_of(Conflict, lambda: holdfast.add("high")).code, "OUT_OF_RANGE")
        for key, terms in [("", {}), ("\0holdfast/x", {}), ("a", {"minimum": 1, "maximum": 0}),
                           ("a", {"minimum": 2**63})]:
            with raises(f"{key!r} with {terms}", InvalidRequest):
                holdfast.add(key, **terms)


def test_keys_with_a_ttl(lab: Lab) -> None:
    member = lab.member().start()

    def leases():
        return [int(lease["ID"]) for lease in member.call("/v3/lease/leases").get("leases", [])]

    with connect(member) as holdfast:
        for number in range(20):
            holdfast.put("code", str(number), ttl=600)
        holdfast.add("code")
        run(*command(member, "quota", "set", "prefix", "code", "--keys", "1"))
        expect("above a quota", error_of(Exception, lambda: holdfast.put("code2", "", ttl=600)).code, "LIMIT")
        expect("one lease is left", (leases(), holdfast.get("code").text), ([holdfast.get("code").lease], "20"))
        holdfast.put("code", "stays")
        expect("a plain put ends it", leases(), [])
        run(*command(member, "put", "code", "brief", "--ttl", "1s"))
        wait_until("the key expires", lambda: holdfast.get("code") is None)


def test_permissions(lab: Lab) -> None:
    member = lab.member().start()
    for line in ["user add root:pw", "user grant-role root root", "user add ann:pw", "role add ann",
                 "user grant-role ann ann", "role grant-permission ann write inbox/ --prefix", "auth enable"]:
        run(*command(member, *line.split()))
    with connect(member, user="ann", password="pw") as holdfast:
        holdfast.put("inbox/1", "5", ttl=600)
        with raises("an addition shows the value", PermissionDenied):
            holdfast.add("inbox/1")
        with raises("a key of others", PermissionDenied):
            holdfast.put("other", "", ttl=600)


def test_transfer_and_list(lab: Lab) -> None:
    with connect(lab.member().start()) as holdfast:
        holdfast.create_namespace("users")
        names = [f"user{number:04}" for number in range(33 * 32)]
        for first in range(0, len(names), 32):
            holdfast.claim_all([("users", name) for name in names[first : first + 32]], "7")
        expect("a list of several pages", [claim.name for claim in holdfast.list_claims("users")], names)
        moved = holdfast.transfer_claim("users", "user0007", "7", "8")
        expect("a transfer", (moved.owner, holdfast.list_claims("users", prefix="user0007")), ("8", [moved]))
        with raises("only the owner transfers", Conflict):
            holdfast.transfer_claim("users", "user0007", "7", "9")


def test_numbers_are_no_values(lab: Lab) -> None:
    with connect(lab.member().start()) as holdfast:
        holdfast.create_namespace("users")
        holdfast.put("total", "41")
        for write in [lambda: Put("total", 42), lambda: Put(42, ""), lambda: Enqueue("q", 42), lambda: Delete(42)]:
            with raises("a number is rejected", TypeError):
                holdfast.claim_all([("users", "ann")], "7", writes=[write()])
        expect("nothing has changed", (holdfast.get("total").text, holdfast.find_claim("users", "ann")), ("41", None))


def test_sign_up(lab: Lab) -> None:
    member = lab.member().start()

    async def sign_up(holdfast, account, name, address):
        writes = [Put(f"accounts/{account}", name), Delete(f"forms/{account}")]
        names = [("users", name), ("emails", address)]
        try:
            claims = await holdfast.claim_all(iter(names), account, writes=writes, request_id=f"sign-up-{account}")
        except Taken as error:
            return error.names, error.outcome
        return [claim.name for claim in claims]

    async def main():
        async with AsyncClient(Settings(member.url, timeout=DEADLINE_SECONDS)) as holdfast:
            for namespace in ["users", "emails"]:
                await holdfast.create_namespace(namespace)
            for _ in range(2):
                expect("the first", await sign_up(holdfast, "7", "ann", "a@x"), ["ann", "a@x"])
                lost = await sign_up(holdfast, "8", "bob", "a@x")
                expect("a taken address", lost, ((("emails", "a@x"),), Outcome.NOT_APPLIED))
            both, _ = await sign_up(holdfast, "9", "ann", "a@x")
            expect("both taken", both, (("users", "ann"), ("emails", "a@x")))
            expect("no name is left behind", await holdfast.find_claim("users", "bob"), None)
            expect("one account", [found.key for found in await holdfast.get_prefix("accounts/")], [b"accounts/7"])

    asyncio.run(main())


def test_ttl_outlasts_a_restore(lab: Lab) -> None:
    old = lab.cluster(size=1).start()
    with connect(old[0]) as holdfast, holdfast.session(ttl=600) as session:
        holdfast.put("invite", "4711", ttl=86_400)
        holdfast.put("present", "yes", session=session)
        backup = old.save_backup()
    new = lab.cluster(size=1).restore(backup).start()
    with connect(new[0]) as holdfast:
        expect("only the key of a session has ended", [found.key for found in holdfast.get_prefix("")], [b"invite"])
        expect("the other still expires", len(new[0].call("lease/leases")["leases"]), 1)
