#!/usr/bin/env python3
"""Prints tables.inc, from Debian 12's packages unicode-data and libicu72.

Stored names depend on these tables, so they never change. A newer Unicode version needs tables beside them.
"""

import ctypes
import sys
import textwrap
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import TypeVar

VERSION = "15.0.0"
DATA = Path("/usr/share/unicode")
LICENCE = Path("/usr/share/doc/unicode-data/copyright")
POINTS = 0x110000
SURROGATES = range(0xD800, 0xE000)
HANGUL = range(0xAC00, 0xD7A4)
BLOCK_BITS = 7
UNASSIGNED, CONTROL, WHITE_SPACE, COMBINES = 1, 2, 4, 8

Points = tuple[int, ...]
Value = TypeVar("Value")


def rows(name: str) -> Iterator[list[str]]:
    text = (DATA / name).read_text(encoding="utf-8")
    if text.startswith("#") and VERSION not in text.partition("\n")[0]:
        sys.exit(f"{DATA / name} is not of Unicode {VERSION}")
    for line in text.splitlines():
        if data := line.partition("#")[0].strip():
            yield [field.strip() for field in data.split(";")]


def by_point(name: str) -> Iterator[tuple[int, list[str]]]:
    """The rows of a file that begin with a range, once for each code point."""
    for first, *fields in rows(name):
        ends = [int(end, 16) for end in first.split("..")]
        for point in range(ends[0], ends[-1] + 1):
            yield point, fields


def points(text: str) -> Points:
    return tuple(int(digits, 16) for digits in text.split())


class Confusables:
    """The mapping of UTS #39. Debian has it only inside ICU."""

    def __init__(self) -> None:
        self.icu = ctypes.CDLL("libicui18n.so.72")
        version = (ctypes.c_uint8 * 4)()
        ctypes.CDLL("libicuuc.so.72").u_getUnicodeVersion_72(version)
        if ".".join(map(str, version[:3])) != VERSION:
            sys.exit(f"ICU is not of Unicode {VERSION}")
        self.icu.uspoof_open_72.restype = ctypes.c_void_p
        self.status = ctypes.c_int(0)
        self.checker = ctypes.c_void_p(self.icu.uspoof_open_72(ctypes.byref(self.status)))
        self.buffer = ctypes.create_string_buffer(256)

    def prototype(self, point: int) -> Points:
        text = chr(point).encode()
        length = self.icu.uspoof_getSkeletonUTF8_72(
            self.checker, 0, text, len(text), self.buffer, len(self.buffer), ctypes.byref(self.status))
        if self.status.value > 0:
            sys.exit(f"ICU fails with status {self.status.value}")
        return tuple(map(ord, self.buffer.raw[:length].decode()))


class Characters:
    """The properties that the files of the Unicode Character Database give."""

    def __init__(self) -> None:
        self.category = {point: fields[0] for point, fields in by_point("extracted/DerivedGeneralCategory.txt")}
        self.combining = {int(row[0], 16): int(row[3]) for row in rows("UnicodeData.txt")}
        self.canonical = {int(row[0], 16): points(row[5]) for row in rows("UnicodeData.txt")
                          if row[5] and not row[5].startswith("<")}
        self.spaces = {point for point, fields in by_point("PropList.txt") if fields == ["White_Space"]}
        derived = list(by_point("DerivedNormalizationProps.txt"))
        self.folded = {point: points(fields[1]) for point, fields in derived if fields[0] == "NFKC_CF"}
        self.seconds = {point for point, fields in derived if fields == ["NFC_QC", "M"]}
        self.excluded = {point for point, fields in derived if fields == ["Full_Composition_Exclusion"]}
        names = {row[1]: row[2] for row in rows("PropertyValueAliases.txt") if row[0] == "sc"}
        self.scripts = {point: fields for point, fields in by_point("Scripts.txt")}
        self.scripts |= {point: [names[code] for code in fields[0].split()]
                         for point, fields in by_point("ScriptExtensions.txt")}
        self.script_names = sorted({"Unknown", *(name for names in self.scripts.values() for name in names)})

    def flags(self, point: int) -> int:
        category = self.category[point]
        return (UNASSIGNED * (category in ("Cn", "Cs")) | CONTROL * (category in ("Cc", "Zl", "Zp"))
                | WHITE_SPACE * (point in self.spaces) | COMBINES * (point in self.seconds))

    def decomposed(self, text: Points) -> Points:
        """Marks keep their order, because the whole name is reordered later."""
        result: list[int] = []
        for point in text:
            if point in HANGUL:
                syllable, final = divmod(point - HANGUL.start, 28)
                result += [0x1100 + syllable // 21, 0x1161 + syllable % 21, *([0x11A7 + final] if final else [])]
            else:
                result += self.decomposed(self.canonical[point]) if point in self.canonical else [point]
        return tuple(result)


class Tables:
    def __init__(self, characters: Characters, confusables: Confusables) -> None:
        self.characters, self.confusables = characters, confusables
        self.script_bits = {name: 1 << place for place, name in enumerate(characters.script_names)}
        self.mappings = [0]
        self.offsets: dict[Points, int] = {}
        self.script_sets: dict[int, int] = {}
        self.properties: dict[Points, int] = {}
        self.blocks: dict[Points, int] = {}
        numbers = [self.number(self.properties, self.describe(point)) for point in range(POINTS)]
        size = 1 << BLOCK_BITS
        self.block_numbers = [self.number(self.blocks, tuple(numbers[first:first + size]))
                              for first in range(0, POINTS, size)]

    @staticmethod
    def number(table: dict[Value, int], value: Value) -> int:
        return table.setdefault(value, len(table))

    def mapping(self, point: int, result: Points) -> int:
        if result == (point,):
            return 0
        if result not in self.offsets:
            self.offsets[result] = len(self.mappings)
            self.mappings += [len(result), *result]
        return self.offsets[result]

    def describe(self, point: int) -> Points:
        data = self.characters
        scripts = sum(self.script_bits[name] for name in data.scripts.get(point, ["Unknown"]))
        head = (data.flags(point), data.combining.get(point, 0), self.number(self.script_sets, scripts))
        if point in HANGUL or point in SURROGATES:
            return (*head, 0, 0, 0)
        # The other mappings are applied to text in NFD.
        if point in data.canonical:
            return (*head, self.mapping(point, data.decomposed((point,))), 0, 0)
        folded = data.decomposed(data.folded.get(point, (point,)))
        return (*head, 0, self.mapping(point, folded), self.mapping(point, self.confusables.prototype(point)))


def array(declaration: str, elements: Iterable[object]) -> str:
    text = " ".join(f"{element}," for element in elements)
    lines = [line.replace(" ", "") for line in textwrap.wrap(text, 150, break_long_words=False)]
    return "\n".join([f"static const {declaration} = {{", *lines, "};"])


def braced(numbers: Iterable[object]) -> str:
    return "{" + ",".join(map(str, numbers)) + "}"


def notice() -> str:
    text = LICENCE.read_text(encoding="utf-8")
    terms = text[text.index("Permission is hereby granted"):].strip()
    head = (f"Written by generate.py. The data is that of Unicode {VERSION} (the Unicode Character Database and\n"
            "confusables.txt of UTS #39), modified: selected, and stored in another form.\n\n"
            "Copyright © 1991-2022 Unicode, Inc. All rights reserved.\n"
            "Distributed under the Terms of Use in https://www.unicode.org/copyright.html.\n\n")
    return "\n".join(f"// {line}".rstrip() for line in (head + terms).splitlines())


def main() -> None:
    characters = Characters()
    tables = Tables(characters, Confusables())
    compositions = sorted((*pair, point) for point, pair in characters.canonical.items()
                          if point not in characters.excluded)
    words = (braced(hex(bits >> shift & (1 << 64) - 1) for shift in (0, 64, 128)) for bits in tables.script_sets)
    names = "\n".join(f'"{line} "' for line in textwrap.wrap(" ".join(characters.script_names), 116))
    parts = [
        notice(), f"#define BLOCK_BITS {BLOCK_BITS}", f'const char *const cunicode_version = "{VERSION}";',
        f"const char *const cunicode_script_names =\n{names};",
        array("uint16_t block_numbers[]", tables.block_numbers),
        array("uint16_t blocks[]", (number for block in tables.blocks for number in block)),
        array("cunicode_properties properties[]", map(braced, tables.properties)),
        array("uint32_t mappings[]", tables.mappings), array("cunicode_scripts script_sets[]", words),
        array("uint32_t compositions[][3]", map(braced, compositions)),
    ]
    sys.stdout.buffer.write(("\n\n".join(parts) + "\n").encode())


if __name__ == "__main__":
    main()
