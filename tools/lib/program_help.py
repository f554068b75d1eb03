"""Reads the help of the built programs, for the reference pages, the man pages and shell completion."""
import dataclasses
import os
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLE_LABEL = "Example: "
SECTION = re.compile(r"^(\S.*):\n(  \S.*\n(?:  .*\n)*)", re.MULTILINE)


class HelpError(Exception):
    """A program's help is missing, or does not have the layout of tools/common/help_text.cc."""


@dataclasses.dataclass
class Entry:
    name: str
    lines: list[str]

    @property
    def text(self) -> str:
        return " ".join(self.lines)


@dataclasses.dataclass
class Help:
    command: str
    description: str
    usage: str
    sections: dict[str, list[Entry]]
    example: str
    notes: str  # the text between the last section and the example

    def section(self, title: str) -> list[Entry]:
        if not self.sections.get(title):
            raise HelpError(f"the help of {self.command} has no entries under '{title}:'")
        return self.sections[title]

    def groups(self) -> dict[str, list[Entry]]:
        """Returns the sections that group verbs or settings by task."""
        groups = {title: entries for title, entries in self.sections.items()
                  if title not in ("Flags", "Exit codes", "Signals")}
        if not groups:
            raise HelpError(f"the help of {self.command} has no groups of entries")
        return groups


def parse_entries(lines: list[str]) -> list[Entry]:
    """An entry's name is indented by two spaces. Its text follows after two or more, and may continue below."""
    entries: list[Entry] = []
    for line in lines:
        if not line.startswith("   "):
            name, _, line = line.strip().partition("  ")
            entries.append(Entry(name, []))
        if line.strip():
            entries[-1].lines.append(line.strip())
    return entries


def parse_help(command: str, text: str) -> Help:
    usage = re.search(r"^Usage: (.*)$", text, re.MULTILINE)
    example = re.search(rf"^{EXAMPLE_LABEL}(.*(?:\n .*)*)", text, re.MULTILINE)
    if not usage or not example:
        raise HelpError(f"the help of {command} has no usage line or no example")
    sections = {match[1]: parse_entries(match[2].splitlines()) for match in SECTION.finditer(text, usage.end())}
    return Help(command, text[:usage.start()].strip(), usage[1], sections,
                example[1].replace("\n" + " " * len(EXAMPLE_LABEL), "\n"),
                SECTION.sub("", text[usage.end():example.start()]).strip())


def read_help(program: str, *verbs: str, flag: str = "--help") -> Help:
    path = pathlib.Path(os.environ.get("RINGKV_BIN", ROOT / "build/release/bin")) / program
    command = " ".join([program, *verbs])
    environment = {name: value for name, value in os.environ.items() if not name.startswith("RINGKV_")}
    try:
        done = subprocess.run([str(path), *verbs, flag], capture_output=True, encoding="utf-8", env=environment)
    except OSError as error:
        raise HelpError(f"can't run {path}: {error.strerror}; run tools/build, or set RINGKV_BIN") from error
    if done.returncode != 0:
        raise HelpError(f"{command} {flag} failed; is the build current?\n{done.stderr.strip()}")
    return parse_help(command, done.stdout)
