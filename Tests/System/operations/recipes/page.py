"""The messages of troubleshooting.md, and the tests that follow their recipes."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

from harness import ROOT, Failure, Lab, Member, expect, wait_until

PAGE = ROOT / "Sources/Manual/reference/troubleshooting.md"


@dataclass(frozen=True)
class Message:
    section: str
    text: str
    # The second column of its row. None for a message outside the tables.
    advice: str | None

    def __str__(self) -> str:
        return f"{self.section}: {self.text}"

    def search(self, output: str) -> str | None:
        """The first line of the output that has this message."""
        pattern = ".*".join(map(re.escape, self.text.split("…")))
        return next((line for line in output.splitlines() if re.search(pattern, line)), None)

    def wait_for(self, output: Callable[[], str]) -> str:
        """Returns the line."""
        last = ""

        def line() -> str | None:
            nonlocal last
            last = output()
            return self.search(last)

        try:
            found = wait_until(f"`{self.text}` is printed", line)
        except Failure as failure:
            raise Failure(f"{failure}\n   found: {last[-600:]}") from None
        print(f"  ok  {found}", flush=True)
        return found

    def expect_exit(self, member: Member, code: int = 1) -> str:
        """Waits until the member ends with this message as its last line, and returns the line."""
        found = member.process.exit_code()
        line = member.process.output().splitlines()[-1]
        if not line.startswith("holdfast") or not self.search(line):
            raise Failure(f"{member.name} ends with another message\n   found: {line}\nexpected: {self.text}")
        expect(line, found, code)
        return line

    def advised(self, words: str) -> str:
        """Returns the command or flag, which the row must name."""
        if f"`{words}`" not in (self.advice or ""):
            raise Failure(f"the row of `{self.text}` does not advise `{words}`")
        return words.removeprefix("holdfast ")


def messages() -> list[Message]:
    """The code in the first column of each table, or the whole cell if it has none, and the code outside the tables."""
    found: list[Message] = []
    section, lines = "", PAGE.read_text().splitlines()
    for line, following in zip(lines, [*lines[1:], ""], strict=True):
        if line.startswith("#"):
            section = line.lstrip("# ").replace("`", "")
        elif not line.startswith("|"):
            found += [Message(section, text, None) for text in re.findall("`(.+?)`", line)]
        elif not line.startswith("|-") and not following.startswith("|-"):
            first, advice = (cell.strip() for cell in line.strip("|").split("|", 1))
            found += [Message(section, text, advice) for text in re.findall("`(.+?)`", first) or [first]]
    return list(dict.fromkeys(found))


def find(key: str) -> Message:
    """The only message whose `SECTION: TEXT` ends with the key, or else the only one that contains it."""
    known = messages()
    found = [one for one in known if str(one).endswith(key)] or [one for one in known if key in str(one)]
    if len(found) != 1:
        raise Failure(f"{PAGE.name} has {len(found)} messages with {key!r}: {[str(one) for one in found]}")
    return found[0]


@dataclass(frozen=True)
class Recipe:
    keys: tuple[str, ...]
    steps: Callable[..., None]

    def __call__(self, lab: Lab) -> None:
        self.steps(lab, *map(find, self.keys))


RECIPES: dict[str, Recipe] = {}

Steps = TypeVar("Steps", bound=Callable[..., None])


def follows(*keys: str, name: str | None = None) -> Callable[[Steps], Steps]:
    """Registers a test. It gets the lab, and then the message of each key."""
    def register(steps: Steps) -> Steps:
        test = name or steps.__name__
        assert test not in RECIPES, test
        RECIPES[test] = Recipe(keys, steps)
        return steps

    return register
