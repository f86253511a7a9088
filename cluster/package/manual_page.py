"""Makes man pages from the help that the programs print."""

import datetime
import re

from files import PackageError, run


def escape(text):
    """Returns roff input that prints `text` unchanged, so that examples can be copied."""
    names = {"\\": r"\e", "-": r"\-", "'": r"\(aq", "`": r"\(ga", '"': r"\(dq", "^": r"\(ha", "~": r"\(ti"}
    return r"\&" + "".join(names.get(c) or (c if c.isascii() else f"\\[u{ord(c):04X}]") for c in text)


def body(text):
    """Formats help. Indented lines keep their columns, titles of lists are bold, and other lines are filled."""
    lines = []
    for paragraph in re.split(r"\n{2,}", text.strip("\n")):
        rows = paragraph.split("\n")
        lines.append(".PP")
        if not any(row.startswith(" ") for row in rows):
            lines += map(escape, rows)
            continue
        lines.append(".nf")
        lines += [escape(row) if row.startswith(" ") else rf"\fB{escape(row)}\fR" for row in rows]
        lines.append(".fi")
    return lines


def head(name, summary, release):
    date = datetime.datetime.fromtimestamp(release.time, datetime.timezone.utc).date()
    title = f'.TH {name.upper()} 1 {date} "Holdfast {release.version}" "User Commands"'
    return [title, ".nh", ".ad l", ".SH NAME", rf"{name} \- {escape(summary)}", ".SH DESCRIPTION"]


def listed_commands(text):
    """Returns the first words of the rows `  name ARGUMENT  summary`, outside of the lists of flags and exit codes."""
    lists = [part for part in text.split("\n\n") if not re.match(r"Flags|Exit codes|Examples", part)]
    return re.findall(r"^  (?!holdfast )([a-z][a-z-]*)(?: \S+)*(?:  +\S|\n {4,}\S)", "\n".join(lists), re.MULTILINE)


def command_sections(program, words):
    text = run(program, "help", *words)
    # The page has these flags once, among the topics.
    own = re.sub(r"\nFlags of all commands.*\n", "", text)
    lines = [f'.SS "{escape(" ".join(["holdfast", *words]))}"', *body(own)]
    if f"`holdfast help {' '.join(words)} COMMAND`" in text:
        for command in listed_commands(text):
            lines += command_sections(program, [*words, command])
    return lines


def holdfast(program, release):
    overview = run(program, "help")
    commands = [command for command in listed_commands(overview) if command != "help"]
    if "serve" not in commands:
        raise PackageError("cannot find the commands in `holdfast help`; adapt cluster/package/manual_page.py")
    summary, rest = overview.split("\n", 1)
    lines = head("holdfast", summary.removeprefix("Holdfast: ").rstrip("."), release) + body(rest)
    for topic in re.findall(r"^  holdfast help ([a-z]+) ", overview, re.MULTILINE):
        lines += [f".SH {topic.upper()}", *body(run(program, "help", topic))]
    lines.append(".SH COMMANDS")
    for command in commands:
        lines += command_sections(program, [command])
    return "\n".join(lines) + "\n"


def cluster(program, release):
    lines = head("cluster", "run a Holdfast cluster on this machine", release) + body(run(program, "help"))
    return "\n".join(lines + ['.SH "SEE ALSO"', ".BR holdfast (1)"]) + "\n"
