"""The verbs and flags of a program, as its help describes them."""
import dataclasses
import re
from collections.abc import Iterator

from tools.lib.program_help import Entry, Help, read_help


@dataclasses.dataclass
class Flag:
    names: list[str]
    value: str  # the placeholder, such as FILE or synced|buffered; empty for a switch
    summary: str

    @property
    def choices(self) -> list[str]:
        """Returns the literal words among the alternatives, such as one, quorum and all of N|one|quorum|all."""
        alternatives = re.split(r"[|{},]", self.value)
        return [word for word in alternatives if re.fullmatch(r"[a-z][a-z0-9_+-]*", word)]

    @property
    def takes_file(self) -> bool:
        return self.value.startswith("FILE")

    @property
    def takes_directory(self) -> bool:
        return self.value.startswith("DIR")


@dataclasses.dataclass
class Command:
    """A program, or one of its verbs."""
    words: list[str]
    help: Help
    flags: list[Flag]  # including the global flags of the program
    verbs: list["Command"]

    @property
    def summary(self) -> str:
        return first_sentence(self.help.description)

    def walk(self) -> Iterator["Command"]:
        yield self
        for verb in self.verbs:
            yield from verb.walk()


def first_sentence(text: str) -> str:
    return re.split(r"\.(?:\s|$)", text)[0].replace("\n", " ")


def listed_choices(entry: Entry) -> list[str]:
    """Choices that don't fit into a placeholder read "a, b or one of the following", and then one "c: text" a line."""
    first = re.search(r": ([a-z, -]+) or one of the following", entry.text)
    if not first:
        return []
    return first[1].split(", ") + re.findall(r"^([a-z-]+): ", "\n".join(entry.lines), re.MULTILINE)


def parse_flag(entry: Entry) -> Flag:
    names, _, value = entry.name.partition(" ")
    value = "|".join(listed_choices(entry)) or value
    # In the help of kvnode, the first line is a summary without a full stop, and details follow it.
    summary = entry.lines[0] if "Variable: " in entry.text else entry.text
    return Flag(names.split(","), value, first_sentence(summary.partition(" (default: ")[0]))


def read_command(words: list[str], inherited: list[Flag] | None = None) -> Command:
    text = read_help(*words, flag="--help-all" if words == ["kvnode"] else "--help")
    entries = [entry for title, section in text.sections.items() if title != "Exit codes" for entry in section]
    flags = [parse_flag(entry) for entry in entries if entry.name.startswith("-")]
    own_names = {name for flag in flags for name in flag.names}
    flags += [flag for flag in inherited or [] if own_names.isdisjoint(flag.names)]
    for_verbs = inherited if inherited is not None else [flag for flag in flags if "--version" not in flag.names]
    verbs = [entry.name for entry in entries if re.fullmatch(r"[a-z][a-z-]*", entry.name)]
    return Command(words, text, flags, [read_command([*words, verb], for_verbs) for verb in verbs])
