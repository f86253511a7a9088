"""A permission for a named thing allows its commands, and none for another name."""

from harness import Lab, attempt, encode, expect, rejection, run

USES = {
    "topic": ["topic configure NAME", "topic publish NAME text", "topic subscribe NAME --consumer c --no-follow"],
    "lock": ["lock NAME true"],
    "namespace": ["unique claim NAME ann 1", "unique check NAME bob", "unique namespaces NAME"],
    "group": ["partition configure NAME --partitions 2", "partition table NAME"],
    "queue": ["queue put NAME item", "queue status NAME", "lock holdfast/queues/NAME true"],
    "feed": ["put holdfast/feeds/NAME position", "lock holdfast/feeds/NAME true"],
}


def test_named_things(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("admin", "secret")
    at = ["--endpoints", member.endpoint, "--timeout", "60s"]

    def root(words: str) -> str:
        return run(lab.holdfast, *words.split(), *at, "--user", "root:secret")

    def denied(words: str, name: str) -> bool:
        done = attempt(lab.holdfast, *words.replace("NAME", name).split(), *at, "--user", "app:secret")
        return "permission denied" in done.stderr if done.returncode else False

    for words in [
        "role add app",
        "user add app:secret",
        "user grant-role app app",
        "unique configure mail",
        "unique configure mail2",
    ]:
        root(words)
    for kind, uses in USES.items():
        root(f"role grant-permission app readwrite --{kind} mail")
        expect(
            "role get names it", root("role get app"), f"Role app\nKV Read:\n\t{kind} mail\nKV Write:\n\t{kind} mail\n"
        )
        for words in uses:
            run(lab.holdfast, *words.replace("NAME", "mail").split(), *at, "--user", "app:secret")
            expect(f"{words}: only for its name", denied(words, "mail2"))
        expect("the rules of a namespace stay", denied("unique configure NAME --steps trim", "mail"))
        root(f"role revoke-permission app --{kind} mail")
        expect(
            "nothing is left",
            (root("role get app"), denied(uses[0], "mail")),
            ("Role app\nKV Read:\nKV Write:\n", True),
        )


def test_fence(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("admin", "secret")
    for words in ["role add app", "user add app:secret", "user grant-role app app",
                  "role grant-permission app readwrite --fence disk"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout", "60s", "--user", "root:secret")
    member.log_in("app", "secret")

    def advance(resource: str) -> object:
        return member.call("/holdfast/v1/fences/advance", resource=encode(resource), token=7)

    expect("its own fence", rejection(advance, "disk"), "accepted")
    expect("no other", "permission denied" in rejection(advance, "disk2"))
