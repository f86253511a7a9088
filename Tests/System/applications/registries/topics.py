"""One order of messages, the same on every member, while the leader is killed; nothing missing, nothing twice."""

import threading
import time

import grpc
from etcd3 import etcdrpc

from harness import wait_until
from harness.calls import OPTIONS, agreed_leader
from kit import api

TOPICS = "/holdfast.v1.Topics/"
COUNT = 300


class Subscriber(threading.Thread):
    """Follows topics on one member, and goes on behind the last message that it got when the stream breaks."""

    def __init__(self, cluster, number, topics):
        super().__init__(daemon=True)
        self.address, self.number = cluster[number].endpoint, number
        self.next = dict.fromkeys(topics, 0)
        self.got, self.breaks, self.refused, self.over = [], 0, None, False

    def run(self):
        while not self.over:
            with grpc.insecure_channel(self.address, options=OPTIONS) as channel:
                call = channel.unary_stream(TOPICS + "Subscribe", request_serializer=lambda value: value.SerializeToString(),
                                            response_deserializer=api.SubscribeResponse.FromString)
                request = api.SubscribeRequest(topics=[api.TopicPosition(topic=topic, offset=offset)
                                                       for topic, offset in self.next.items()])
                try:
                    for answer in call(request, wait_for_ready=True):
                        for message in answer.messages:
                            self.got.append((message.revision, message.topic, message.offset, message.payload))
                            self.next[message.topic] = message.offset + 1
                        if self.over:
                            return
                except grpc.RpcError as error:
                    if error.code() == grpc.StatusCode.FAILED_PRECONDITION:
                        self.refused = error.details()
                        return
                    self.breaks += 1
                    time.sleep(0.05)

    def has(self, count):
        return wait_until(f"m{self.number}'s subscriber has {count} messages", lambda: len(self.got) >= count)


def check(cluster, ledger):
    def call(number, method, request, **more):
        return cluster.call(number, TOPICS + method, request, **more)

    ledger.holds("a topic must be made first", call(0, "Publish", api.PublishRequest(topic="orders", payloads=[b"x"])).code == "NOT_FOUND")
    for topic in ("orders", "bills"):
        call(0, "Configure", api.ConfigureTopicRequest(topic=topic))
    subscribers = [Subscriber(cluster, number, ["orders", "bills"]) for number in range(3)]
    for subscriber in subscribers:
        subscriber.start()

    # Two publishers, each repeating what it has no response to under the same id until it has one.
    client = cluster.call(0, "/holdfast.v1.Operations/Open", api.OpenRequest()).client
    acknowledged, attempts, repeated = {}, [0], []

    def publish(topic, odd):
        for number in range(odd, 2 * COUNT, 2):
            target = number % 3
            while b"%d" % number not in acknowledged:
                attempts[0] += 1
                request = api.PublishRequest(topic=topic, payloads=[b"%d" % number])
                once = {"timeout": 2, "quiet": True, "holdfast_request_id": f"c/{client}/{number + 1}"}
                answer = call(target, "Publish", request, **once)
                target = (target + 1) % 3
                if answer.ok:
                    acknowledged[b"%d" % number] = (topic, answer.offset, answer.header.revision)
                    # As if the response had been lost.
                    again = call(target, "Publish", request, **once)
                    if again.ok:
                        repeated.append((again.offset, again.header.revision) == (answer.offset, answer.header.revision))

    publishers = [threading.Thread(target=publish, args=(topic, odd), daemon=True) for odd, topic in enumerate(("orders", "bills"))]
    for publisher in publishers:
        publisher.start()
    wait_until("a quarter of the messages is acknowledged", lambda: len(acknowledged) >= COUNT // 2)
    leader = agreed_leader(cluster, range(3))
    cluster[leader].kill()
    print(f"m{leader} led and was killed after {len(acknowledged)} of {2 * COUNT} messages", flush=True)
    time.sleep(1)
    cluster[leader].start()
    agreed_leader(cluster, range(3))
    for publisher in publishers:
        publisher.join()
    print(f"{attempts[0]} attempts for {2 * COUNT} messages; streams broke {[s.breaks for s in subscribers]} times", flush=True)

    for subscriber in subscribers:
        ledger.holds(f"m{subscriber.number}'s subscriber got every message", subscriber.has(2 * COUNT), str(len(subscriber.got)))
    time.sleep(0.3)
    first = subscribers[0].got
    ledger.holds("all three met the same order", all(subscriber.got == first for subscriber in subscribers))
    ledger.holds("it is that of revisions", first == sorted(first))
    ledger.holds("each message came once, as it was acknowledged",
                 {payload: (topic, offset, revision) for revision, topic, offset, payload in first} == acknowledged
                 and len(first) == 2 * COUNT)
    ledger.holds("each publisher's messages came in its order",
                 all([int(p) for _, t, _, p in first if t == topic] == list(range(odd, 2 * COUNT, 2))
                     for odd, topic in enumerate(("orders", "bills"))))
    ledger.holds("a message that is sent again gets the first answer, from another member", len(repeated) > COUNT and all(repeated),
                 f"{repeated.count(True)} of {len(repeated)}")

    # Together with a write of the client's, or not at all.
    def outbox(version):
        transaction = etcdrpc.TxnRequest(
            compare=[etcdrpc.Compare(key=b"bill/1", target=etcdrpc.Compare.VERSION, version=version)],
            success=[etcdrpc.RequestOp(request_put=etcdrpc.PutRequest(key=b"bill/1", value=b"paid"))])
        answer = call(0, "Publish", api.PublishRequest(topic="bills", payloads=[b"paid 1"], transaction=transaction.SerializeToString()))
        return answer, etcdrpc.TxnResponse.FromString(answer.transaction).succeeded

    answer, succeeded = outbox(0)
    ledger.holds("a write and a message happen together", succeeded and answer.offset == COUNT + 1, answer.text)
    answer, succeeded = outbox(0)
    ledger.holds("or neither does", not succeeded and answer.offset == 0 and subscribers[0].has(2 * COUNT + 1), answer.text)
    bad = call(0, "Publish", api.PublishRequest(topic="bills", payloads=[b"x"], transaction=b"\xff"))
    ledger.holds("a transaction that cannot be read refuses the write", bad.status == "INVALID_ARGUMENT", bad.text)

    # Named consumers.
    def commit(number, offset, **more):
        return call(number, "Commit", api.CommitRequest(topic="orders", consumer="mailer", offset=offset, **more))

    ledger.holds("a consumer's offset is kept", commit(0, 50, token=7).offset == 50)
    ledger.holds("and only goes on", commit(1, 40, token=7).offset == 50)
    ledger.holds("unless it is asked to go back", commit(2, 40, token=7, change=api.CommitRequest.RESET).offset == 40)
    ledger.holds("who was replaced cannot commit", commit(0, 60, token=6).code == "STALE_TOKEN")
    ledger.holds("nobody commits what was never published", commit(0, 10**9, token=7).code == "NOT_FOUND")

    # Retention.
    call(0, "Configure", api.ConfigureTopicRequest(topic="orders", messages=100))
    for _ in range(20):
        call(0, "Publish", api.PublishRequest(topic="orders", payloads=[b"late"] * 16), quiet=True)
    stands = call(1, "Describe", api.DescribeTopicsRequest(topic="orders")).topics[0]
    ledger.holds("the newest messages are kept", stands.messages == stands.next - stands.first and 100 <= stands.messages < 116, str(stands))
    late = Subscriber(cluster, 1, ["orders"])
    late.next["orders"] = 50
    late.start()
    late.join(10)
    ledger.holds("who comes too late is told so, with the first message that is kept",
                 late.refused is not None and "OFFSET_GONE" in late.refused and str(stands.first) in late.refused, str(late.refused))
    ledger.holds("who kept up missed nothing", subscribers[2].has(2 * COUNT + 321) and subscribers[2].refused is None)
    for subscriber in subscribers:
        subscriber.over = True

    audit = Subscriber(cluster, 2, ["$audit"])
    audit.start()
    ledger.holds("the cluster says what was decided", audit.has(3))
    records = [api.AuditRecord.FromString(payload) for _, _, _, payload in audit.got]
    print([record.subject for record in records], flush=True)
    ledger.holds("by the keys that changed", [record.subject for record in records[:2]] == [b"topic/orders\0s", b"topic/bills\0s"])
    ledger.holds("nobody else may publish there",
                 call(0, "Publish", api.PublishRequest(topic="$audit", payloads=[b"x"])).code == "NOT_OWNER")
    ledger.holds("a topic is deleted", call(0, "Delete", api.DeleteTopicRequest(topic="orders")).ok)
    ledger.holds("all others are listed", [topic.topic for topic in call(1, "Describe", api.DescribeTopicsRequest()).topics] == ["$audit", "bills"])
