"""A value belongs to one owner: the first whose claim stands in the log, whichever member was asked."""

from concurrent.futures import ThreadPoolExecutor
import time

import grpc
from etcd3 import etcdrpc

from harness.calls import agreed_leader
from kit import api

UNIQUE, RANGE, GRANT = "/holdfast.v1.Unique/", "/etcdserverpb.KV/Range", "/etcdserverpb.Lease/LeaseGrant"
A = api.ClaimChange


def now(cluster):
    return cluster.call(0, "/holdfast.v1.Operations/Time", api.TimeRequest(), quiet=True).milliseconds


def read(cluster, topic, count):
    """The first messages of a topic of outcomes."""
    subscribe = grpc.insecure_channel(cluster[1].endpoint).unary_stream(
        "/holdfast.v1.Topics/Subscribe", request_serializer=lambda value: value.SerializeToString(),
        response_deserializer=api.SubscribeResponse.FromString)
    call, found = subscribe(api.SubscribeRequest(topics=[api.TopicPosition(topic=topic)]), timeout=20), []
    for answer in call:
        found += [api.ClaimsOutcome.FromString(message.payload) for message in answer.messages]
        if len(found) >= count:
            call.cancel()
            return found


def check(cluster, ledger):
    def change(number, *changes, transaction=None, **options):
        request = api.ChangeClaimsRequest(changes=changes, transaction=transaction.SerializeToString() if transaction else b"")
        return cluster.call(number, UNIQUE + "Change", request, **options)

    def claim(value, owner, namespace="names", **fields):
        return A(namespace=namespace, value=value, owner=owner, **fields)

    def state(number, value, namespace="names"):
        return cluster.call(number, UNIQUE + "Find", api.FindClaimsRequest(namespace=namespace, values=[value])).claims[0]

    def define(number, dry_run=False, **fields):
        return cluster.call(number, UNIQUE + "Define",
                            api.DefineNamespaceRequest(namespace=api.Namespace(**fields), dry_run=dry_run))

    ledger.holds("nothing is claimed where nothing is defined", change(0, claim("ann", "1")).code == "NOT_FOUND")
    names = define(0, name="names", steps=["trim", "ascii-lowercase"], allowed="a-z0-9._-", reserved=["root"])
    define(1, name="mail", steps=["trim", "email"], indexes_owners=True, quarantine_milliseconds=2_000)
    ledger.holds("a namespace has the first version of its policy", names.version == 1)
    unicode = define(0, name="other", steps=["nfkc"])
    ledger.holds("an unknown step is refused by its name", unicode.status == "UNIMPLEMENTED" and "nfkc" in unicode.text)

    # A hundred clients and one name.
    with ThreadPoolExecutor(100) as clients:
        answers = list(clients.map(lambda n: change(n % 3, claim(" Ann " if n % 2 else "ann", f"account-{n}"), quiet=True), range(100)))
    winners = [n for n, answer in enumerate(answers) if answer.ok]
    ledger.holds("of a hundred that claim one name exactly one has it", len(winners) == 1)
    ledger.holds("and all others are told", sum(answer.code == "TAKEN" for answer in answers) == 99)
    owners = [state(number, "ANN").owner for number in range(3)]
    ledger.holds("all members say the same", owners == [f"account-{winners[0]}"] * 3, str(owners))

    both = change(1, claim("ann", "2"), claim("root", "2"), claim("b@x.org", "2", "mail"))
    ledger.holds("what the policy forbids is told with its reason", both.code == "POLICY_REJECTED", both.text)
    change(1, claim("b@x.org", "1", "mail"))
    both = change(1, claim("ann", "2"), claim("bob", "2"), claim("b@X.org", "2", "mail"))
    ledger.holds("all conflicts are told at once", both.text.count("TAKEN") == 2 and both.outcome == "not-applied", both.text)
    ledger.holds("and nothing was claimed", state(2, "bob").state == api.Claim.FREE)

    # The leader is killed, and the retry gives the first response.
    client = cluster.call(0, "/holdfast.v1.Operations/Open", api.OpenRequest()).client
    first = change(0, claim("carl", "3"), holdfast_request_id=f"c/{client}/1")
    leader = agreed_leader(cluster, range(3))
    cluster[leader].kill()
    others = [number for number in range(3) if number != leader]
    agreed_leader(cluster, others)
    again = change(others[0], claim("carl", "3"), holdfast_request_id=f"c/{client}/1")
    ledger.holds("a retry after the leader was killed gives the first answer",
                 again.replay == "whole" and again.claims[0].token == first.claims[0].token, again.text)
    cluster[leader].start()
    agreed_leader(cluster, range(3))

    renamed = change(0, claim("carl", "3", action=A.RENAME, new_value="Carla"))
    ledger.holds("a name is changed in one step", renamed.claims[0].value == "carla" and state(1, "carl").state == api.Claim.FREE)
    ledger.holds("who has nothing gives nothing up", change(1, claim("carla", "4", action=A.RELEASE)).code == "NOT_OWNER")
    moved = change(2, claim("carla", "3", action=A.TRANSFER, new_owner="4"))
    ledger.holds("a new owner has a higher token", moved.claims[0].token > renamed.claims[0].token)
    put = etcdrpc.PutRequest(key=b"profile", value=b"x")
    old = cluster.call(0, "/etcdserverpb.KV/Put", put, holdfast_fence=f"claim/names/carla={renamed.claims[0].token}")
    new = cluster.call(0, "/etcdserverpb.KV/Put", put, holdfast_fence=f"claim/names/carla={moved.claims[0].token}")
    ledger.holds("and fences writes with it", old.code == "STALE_TOKEN" and new.ok, old.text + new.text)

    reserved = change(0, claim("dora", "5", milliseconds=1_500))
    ledger.holds("a reservation has an end", reserved.claims[0].ends_milliseconds > 0)
    ledger.holds("until then it is nobody else's", change(1, claim("dora", "6")).code == "TAKEN")
    time.sleep(2)
    late = change(1, claim("dora", "5", action=A.CONFIRM, token=reserved.claims[0].token))
    ledger.holds("after it the answer is definite", late.code == "EXPIRED", late.text)
    ledger.holds("and others may have it", change(2, claim("dora", "6")).ok)

    # Clients take a few kilobytes of trailers, in which a rejection comes.
    long = [f"{number:02}{'x' * 500}" for number in range(32)]
    change(0, *[claim(value, "12") for value in long])
    crowd = change(1, *[claim(value, "13") for value in long])
    ledger.holds("a rejection of very many long values reaches its client", crowd.code == "TAKEN" and crowd.text.endswith("and 31 more"),
                 crowd.text)

    # With a lease, and a quarantine after it.
    cluster.call(0, GRANT, etcdrpc.LeaseGrantRequest(ID=77, TTL=60))
    change(0, claim("e@x.org", "7", "mail", lease=77))
    cluster.call(1, "/etcdserverpb.Lease/LeaseRevoke", etcdrpc.LeaseRevokeRequest(ID=77))
    ledger.holds("a value whose lease has ended is kept for a while", change(2, claim("e@x.org", "8", "mail")).code == "QUARANTINED")
    ledger.holds("for its former owner", change(2, claim("e@x.org", "7", "mail")).ok)

    # Together with a write of etcd's API: both or neither.
    def account(value, version):
        compare = etcdrpc.Compare(key=b"account/9", target=etcdrpc.Compare.VERSION, result=etcdrpc.Compare.EQUAL, version=version)
        return etcdrpc.TxnRequest(compare=[compare], success=[etcdrpc.RequestOp(
            request_put=etcdrpc.PutRequest(key=b"account/9", value=value))])

    done = change(0, claim("emil", "9"), transaction=account(b"emil", 0))
    result = etcdrpc.TxnResponse.FromString(done.transaction)
    stored = cluster.call(2, RANGE, etcdrpc.RangeRequest(key=b"account/9")).kvs[0]
    ledger.holds("a claim and a put are one step", result.succeeded and stored.mod_revision == done.claims[0].token)
    failed = change(1, claim("emily", "9"), transaction=account(b"emily", 0))
    ledger.holds("or neither happens", not etcdrpc.TxnResponse.FromString(failed.transaction).succeeded
                 and state(0, "emily").state == api.Claim.FREE)

    # Another policy.
    change(0, claim("F.x+1@x.org", "10", "mail"), claim("Fx@x.org", "11", "mail"))
    strict = dict(name="mail", indexes_owners=True, version=1, steps=["trim", "ascii-lowercase", "email", "email-without-tag", "email-without-dots"])
    dry = define(0, dry_run=True, **strict)
    ledger.holds("a dry run tells who would collide", {claim.owner for claim in dry.collisions} <= {"10", "11"} and len(dry.collisions) == 1)
    ledger.holds("and claims are never merged", define(1, **strict).code == "EXISTS")
    change(0, claim("Fx@x.org", "11", "mail", action=A.RELEASE))
    changed = define(1, **strict)
    ledger.holds("without collisions the policy changes", changed.version == 2 and changed.moved == 1, changed.text)
    ledger.holds("and holds for what was claimed before", state(2, "fx@x.org", "mail").owner == "10")
    mine = cluster.call(0, UNIQUE + "List", api.ListClaimsRequest(namespace="mail", owner="10"))
    ledger.holds("claims are listed by owner", [claim.original for claim in mine.claims] == ["F.x+1@x.org"])

    # For clients that work by log: every client reads the outcomes, in the order in which the log decided.
    cluster.call(0, "/holdfast.v1.Topics/Configure", api.ConfigureTopicRequest(topic="outcomes"))
    submitted = [cluster.call(number, UNIQUE + "Change", api.ChangeClaimsRequest(changes=[claim("zoe", str(20 + number))], outcome_topic="outcomes"),
                              holdfast_request_id=f"u/zoe-{number};expires={now(cluster) + 60_000}") for number in range(3)]
    ledger.holds("claims are submitted", [answer.outcome_offset for answer in submitted] == [1, 2, 3])
    outcomes = read(cluster, "outcomes", 3)
    ledger.holds("the first has the value", [claim.owner for claim in outcomes[0].claims] == ["20"] and outcomes[0].request_id.startswith("u/zoe-0"))
    ledger.holds("the others are told that they have not", [[refusal.code for refusal in one.refusals] for one in outcomes[1:]] == [["TAKEN"]] * 2)

    first = [cluster.call(number, UNIQUE + "Allocate", api.AllocateRequest(sequence="orders", count=count)).first
             for number, count in enumerate((0, 5, 1))]
    ledger.holds("numbers are given out without gaps", first == [1, 2, 7])

    define(0, name="invitations", steps=["ascii-lowercase"])
    codes = [change(number % 3, claim("inv-", "1", "invitations", drawn_characters=1)) for number in range(40)]
    drawn = [answer.claims[0].value for answer in codes if answer.ok]
    ledger.holds("codes are drawn, each once", 20 <= len(set(drawn)) == len(drawn) <= 31)
    ledger.holds("behind what was asked for", all(len(code) == 5 and code.startswith("inv-") for code in drawn))
    ledger.holds("and it is said when there are none left", {answer.code for answer in codes if not answer.ok} == {"TAKEN"})
    request = f"u/code;expires={now(cluster) + 60_000}"
    again = [change(number, claim("", "1", "invitations", drawn_characters=8), holdfast_request_id=request) for number in range(3)]
    ledger.holds("who asks again gets the same code, from any member",
                 all(answer.ok for answer in again) and len({answer.claims[0].value for answer in again}) == 1, again[-1].text)
    define(0, name="digits", allowed="0-9")
    ledger.holds("a policy that admits none refuses them", change(0, claim("", "1", "digits", drawn_characters=64)).code == "POLICY_REJECTED")
    bad = [change(0, claim("a", "1", "invitations", drawn_characters=65)),
           change(0, claim("a", "1", "invitations", drawn_characters=1, action=A.RELEASE)), change(0, claim("", "1", "invitations"))]
    ledger.holds("too many characters, or for anything but a claim, are refused", {answer.status for answer in bad} == {"INVALID_ARGUMENT"})
