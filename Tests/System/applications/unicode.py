"""Unique names as people type them: the commands, and the results beside ICU's."""

import ctypes
import json
import random
import unicodedata
from collections.abc import Iterable, Iterator
from itertools import islice
from pathlib import Path
from subprocess import CompletedProcess

from harness import ROOT, Lab, Member, attempt, expect, run

JOSE = ["Jos\u00e9", "Jose\u0301", "JOS\u00c9", "Jos\u00e9\u00a0"]
ADMIN = ["admin", "\u0430dmin", "\uff41\uff44\uff4d\uff49\uff4e", "ad\u200bmin"]
STEPS = ["--steps", "unicode,lookalike"]


def unique(member: Member, *words: str) -> CompletedProcess[str]:
    return attempt(member.server.path, "unique", *words, "--endpoints", member.endpoint, "--timeout", "60s")


def owners(member: Member, namespace: str = "users") -> dict[str, str]:
    claims = json.loads(unique(member, "list", namespace, "-w", "json").stdout)["claims"]
    return {claim["value"]: claim["owner"] for claim in claims}


def test_eight_names(lab: Lab) -> None:
    member = lab.member().start()
    unique(member, "configure", "users", *STEPS)
    for number, name in enumerate(JOSE + ADMIN):
        print(unique(member, "check", "users", name).stdout)
        unique(member, "claim", "users", name, f"account-{number}")
    expect("they have two owners", owners(member), {JOSE[0]: "account-0", "admin": "account-4"})
    expect(
        "check says why", "mixes the scripts Cyrillic and Latin" in unique(member, "check", "users", ADMIN[1]).stdout
    )
    expect(
        "the namespace records its version", "unicode-version: 15.0.0" in unique(member, "namespaces", "users").stdout
    )
    expect("bytes that are not UTF-8", "not valid UTF-8" in unique(member, "claim", "users", "a\udcff", "1").stderr)
    unique(member, "configure", "staff", *STEPS, "--reserved", "Admin", "--allowed", "Latin,0-9")
    for name in [*ADMIN, "adrnin", "ADMlN", "\u0436"]:
        expect(f"{name!a} is rejected", "POLICY_REJECTED" in unique(member, "claim", "staff", name, "1").stderr)


def test_existing_namespace(lab: Lab) -> None:
    """It has more names with a look-alike form than one entry holds."""
    member = lab.member().start()
    unique(member, "configure", "users", "--steps", "ascii-lowercase")
    names = [*JOSE[:2], "paypal", "PayPaI", *(f"user1-{number:x}-{number}x" for number in range(6000))]
    Path("users.csv").write_text("".join(f"{name},{number}\n" for number, name in enumerate(names)))
    expect("they are imported", unique(member, "import", "users", "users.csv").returncode, 0)
    dry = json.loads(unique(member, "configure", "users", *STEPS, "--dry-run", "-w", "json").stdout)
    expect("the dry run lists the collisions", sorted(dry["conflicts"]), [JOSE[1], "PayPaI"])
    expect("the change is rejected", "EXISTS" in unique(member, "configure", "users", *STEPS).stderr)
    unique(member, "release", "users", JOSE[0], "0")
    unique(member, "release", "users", "paypal", "2")
    expect("without them it is made", unique(member, "configure", "users", *STEPS).returncode, 0)
    member.stop()
    member.start()
    for name in [JOSE[2], "paypal", "userl-o-ox", "userl-176f-5999x"]:
        expect(f"{name!a} is taken", unique(member, "check", "users", name).stdout.count("taken:"), 1)
        expect("and cannot be claimed", unique(member, "claim", "users", name, "other").returncode, 1)


def test_import(lab: Lab) -> None:
    member = lab.member().start()
    unique(member, "configure", "users", *STEPS)
    unique(member, "claim", "users", "cy", "9")
    unique(member, "claim", "users", "di", "6", "--for", "1h")
    rows = [
        "Export;",
        "ID;User name",
        f"1;{JOSE[0]}",
        f"2;{JOSE[2]}",
        f"3;{ADMIN[1]}",
        "4;CY",
        ";bo",
        "6;di",
        '7;"a;b"',
    ]
    Path("users.csv").write_text("\r\n".join(rows), encoding="utf-16")
    for summary in ["3 claimed, 0 claimed before, 4 not claimed", "0 claimed, 3 claimed before, 4 not claimed"]:
        done = unique(member, "import", "users", "users.csv")
        expect(
            "each row has its result",
            (done.returncode, done.stdout.splitlines()),
            (
                1,
                [
                    f"line 4: {JOSE[2]}: taken: {JOSE[0]} belongs to 1 (line 3)",
                    f"line 5: {ADMIN[1]}: rejected: it mixes the scripts Cyrillic and Latin",
                    "line 6: CY: taken: cy belongs to 9",
                    "line 7: bo: the owner is missing",
                    summary,
                ],
            ),
        )
    Path("bad.csv").write_bytes(b"ann,1\nJos\xe9,2\n")
    rejected = unique(member, "import", "users", "bad.csv")
    expect("a file with an error", "line 2: the text is not UTF-8" in rejected.stderr)
    expect("it changes nothing", owners(member), {JOSE[0]: "1", "cy": "9", "di": "6", "a;b": "7"})


def test_import_with_quota(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    unique(member, "configure", "users", *STEPS)
    member.enable_authentication("ann", "secret")
    root = ["--user", "root:secret", "--endpoints", member.endpoint, "--timeout", "60s"]
    run(lab.holdfast, "role", "grant-permission", "ann", "readwrite", "--namespace", "users", *root)
    run(lab.holdfast, "quota", "set", "user", "ann", "--writes", "5", *root)
    Path("users.csv").write_text("name,owner\n" + "".join(f"n{number},1\n" for number in range(400)))
    done = unique(member, "import", "users", "users.csv", "--user", "ann:secret")
    expect("it waits for the rate", done.stdout, "400 claimed, 0 claimed before, 0 not claimed\n")


def test_tables_are_generated(_: Lab) -> None:
    folder = ROOT / "Sources/Base/CUnicode"
    expect("generate.py prints tables.inc", run(folder / "generate.py") == (folder / "tables.inc").read_text())


class ICU:
    HIGHLY_RESTRICTIVE, RESTRICTION_LEVEL, WHITE_SPACE, BIDI_CONTROL = 0x30000000, 16, 31, 2
    UNASSIGNED, CONTROLS = 0, (13, 14, 15)

    def __init__(self) -> None:
        self.common, self.spoof = ctypes.CDLL("libicuuc.so.72"), ctypes.CDLL("libicui18n.so.72")
        self.status = ctypes.byref(ctypes.c_int(0))
        self.buffer = ctypes.create_string_buffer(8192)
        self.forms = {
            name: self.handle(self.common, f"unorm2_get{name}Instance_72") for name in ["NFD", "NFC", "NFKCCasefold"]
        }
        self.checker = self.handle(self.spoof, "uspoof_open_72")
        self.spoof.uspoof_setRestrictionLevel_72(self.checker, self.HIGHLY_RESTRICTIVE)
        self.spoof.uspoof_setChecks_72(self.checker, self.RESTRICTION_LEVEL, self.status)
        self.common.u_charType_72.restype = self.common.u_hasBinaryProperty_72.restype = ctypes.c_int8
        self.types = [self.common.u_charType_72(point) for point in range(0x110000)]
        self.spaces = "".join(
            chr(point) for point in range(0x4000) if self.common.u_hasBinaryProperty_72(point, self.WHITE_SPACE)
        )

    def handle(self, library: ctypes.CDLL, name: str) -> ctypes.c_void_p:
        function = library[name]
        function.restype = ctypes.c_void_p
        return ctypes.c_void_p(function(self.status))

    def normalize(self, form: str, text: str) -> str:
        units = text.encode("utf-16-le")
        length = self.common.unorm2_normalize_72(
            self.forms[form], units, len(units) // 2, self.buffer, 4096, self.status
        )
        return self.buffer[: 2 * length].decode("utf-16-le")

    def fold(self, text: str) -> str:
        return self.normalize("NFKCCasefold", self.normalize("NFD", text))

    def skeleton(self, text: str) -> str:
        data = text.encode()
        length = self.spoof.uspoof_getSkeletonUTF8_72(self.checker, 0, data, len(data), self.buffer, 8192, self.status)
        return self.buffer[:length].decode()

    def lookalike(self, text: str) -> str:
        skeleton = self.skeleton(self.fold(self.skeleton(text)))
        return self.normalize("NFC", skeleton.strip(self.spaces).replace("rn", "m"))

    def expected(self, name: str) -> tuple[list[str], bool]:
        """The forms of a name, and whether it can be claimed."""
        if "\ufffd" in name or any(self.types[ord(character)] == self.UNASSIGNED for character in name):
            return [], False
        value = self.fold(name).strip(self.spaces)
        if not value or any(self.types[ord(character)] in self.CONTROLS for character in value):
            return [], False
        forms = list(dict.fromkeys(filter(None, [value, self.lookalike(value), self.lookalike(name)])))
        data = value.encode()
        return forms, self.spoof.uspoof_checkUTF8_72(self.checker, data, len(data), None, self.status) == 0


def deceives(icu: ICU, name: str, reason: str) -> bool:
    """Whether a name has what the reason says about its display."""
    skeleton, kinds = icu.skeleton(name), {unicodedata.category(character) for character in name}
    causes = {
        "changes the direction": any(icu.common.u_hasBinaryProperty_72(ord(c), icu.BIDI_CONTROL) for c in name),
        "displayed as nothing": bool(kinds & {"Cf", "Lo", "So", "Mn", "Cn"}) and not name.isascii(),
        "for private use": "Co" in kinds,
        "a mark that cannot be seen": any(icu.common.u_getCombiningClass_72(ord(c)) & 0xFF for c in skeleton),
        "several spaces in a row": sum(c in icu.spaces for c in icu.fold(name)) > 1,
        "from left to right": any(0x590 <= ord(c) < 0x900 or 0xFB1D <= ord(c) < 0xFF00 or 0x10800 <= ord(c) < 0x11000
                                  or 0x1E800 <= ord(c) < 0x1F000 for c in icu.fold(name)),
    }
    return any(is_there for text, is_there in causes.items() if text in reason)


def compare(lab: Lab, icu: ICU, what: str, names: Iterable[str]) -> None:
    member = lab.member().start()
    unique(member, "configure", "users", *STEPS)
    wrong, count, free, rest = [], 0, 0, iter(names)
    while some := list(islice(rest, 1000)):
        claims = member.call("/holdfast/v1/unique/find", namespace="users", values=some)["claims"]
        for name, claim in zip(some, claims, strict=True):
            found = (claim.get("compared", []), "state" not in claim)
            count, free = count + 1, free + found[1]
            is_explained = deceives(icu, name, claim["reason"]) if "reason" in claim else False
            if (found[0], found[1] or is_explained) != icu.expected(name):
                wrong.append(ascii((name, found, icu.expected(name))))
    expect(f"{count} {what} have ICU's forms; {free} can be claimed", wrong[:5], [])


def test_icu_code_points(lab: Lab) -> None:
    compare(lab, ICU(), "code points", (chr(point) for point in range(0x110000) if not 0xD800 <= point < 0xE000))


def test_icu_random_strings(lab: Lab) -> None:
    icu, chance = ICU(), random.Random(36)
    assigned = [chr(point) for point, kind in enumerate(icu.types) if kind not in (0, 17, 18)]
    changing = [
        character for character in assigned if icu.fold(character) != character or icu.skeleton(character) != character
    ]
    marks = [character for character in assigned if unicodedata.combining(character)]
    pools = [
        assigned,
        changing,
        changing,
        marks,
        [*"\u0300\u0301\u0308\u0323\u0345\u200b\u00ad "],
        [*"arnmIlO01"],
        [chr(point) for point in range(0x1100, 0x1200)],
        [*"\uac00\u3042\u30ab\u3099\u30fc\u5c71\u3105"],
    ]

    def names() -> Iterator[str]:
        for _ in range(1_000_000):
            used = chance.sample(pools, chance.randint(1, 3))
            yield "".join(chance.choice(chance.choice(used)) for _ in range(chance.randint(2, 8)))

    compare(lab, icu, "random strings", names())
