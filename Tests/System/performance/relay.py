"""Messages a second through a relay, as a ratio to publishing them. Both clusters have three members."""

import statistics
import time

from harness import Lab, run

MESSAGES = 200_000


def test_speed(lab: Lab) -> None:
    a, b = lab.cluster(name="a").start(), lab.cluster(name="b").start()
    ratios = []
    for topic in ["one", "two", "three"]:
        run(lab.holdfast, "topic", "configure", topic, "--endpoints", a.endpoints)
        text, began = ("m" * 100 + "\n") * MESSAGES, time.monotonic()
        first = int(run(lab.holdfast, "topic", "publish", topic, "--lines", "--endpoints", a.endpoints, stdin=text))
        published = time.monotonic()
        words = [str(lab.holdfast), "relay", topic, "--from", a.endpoints, "--to", b.endpoints]
        relay = lab.start(f"relay-{topic}", *words)
        run(*words, "--wait-for", str(first + MESSAGES - 1))
        rates = [MESSAGES / (published - began), MESSAGES / (time.monotonic() - published)]
        relay.stop()
        ratios.append(rates[1] / rates[0])
        print(f"  published {rates[0]:,.0f} messages of 100 bytes a second, relayed {rates[1]:,.0f}")
    print(f"  ratio {statistics.median(ratios):.2f}")
