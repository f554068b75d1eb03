"""Writes a program's help as a man page. The page also describes all verbs of the program."""
import re

from commands import Command

from tools.lib.program_help import Entry

NODE_FILES = [
    Entry("/etc/ringkv/kvnode.toml", ["The settings of kvnode.service."]),
    Entry("/etc/ringkv/kvnode-NAME.toml", ["The settings of kvnode@NAME.service, one of several nodes on a machine. "
                                           "Its data is in /var/lib/ringkv/node-NAME."]),
    Entry("/var/lib/ringkv", ["The data of kvnode.service. Removing or purging the package leaves it in place."]),
]


def escape(text: str) -> str:
    for plain, roff in (("\\", r"\e"), ("-", r"\-"), ("'", r"\(aq"), ("`", r"\(ga"), ("~", r"\(ti"), ("…", "...")):
        text = text.replace(plain, roff)
    text = re.sub(r"[^\x00-\x7f]", lambda match: rf"\[u{ord(match[0]):04X}]", text)
    return re.sub(r"^\.", r"\\&.", text, flags=re.MULTILINE)


def entry_text(entry: Entry) -> list[str]:
    """Joins the lines that the help has only wrapped, and keeps the line breaks that start a new item."""
    lines = entry.lines[:1]
    is_setting = "Variable: " in entry.text
    for number, line in enumerate(entry.lines[1:]):
        starts_item = (is_setting and number == 0) or re.match(r"[\w-]+: ", line)
        lines += ["", line] if starts_item else [line]
    return [escape(line) if line else ".br" for line in lines]


def entry_tag(entry: Entry) -> str:
    """A long list of choices may be broken after any of its bars."""
    return r"\fB" + escape(entry.name).replace("|", r"|\:") + r"\fR"


def entry_list(entries: list[Entry]) -> list[str]:
    return [line for entry in entries for line in (".TP", entry_tag(entry), *entry_text(entry))]


def example(command: Command) -> list[str]:
    return [".EX", escape(command.help.example), ".EE"]


def verb_section(verb: Command) -> list[str]:
    entries = [entry for section in verb.help.sections.values() for entry in section if "--help" not in entry.name]
    return [f'.SS "{escape(verb.help.usage)}"', escape(verb.help.description), *entry_list(entries),
            ".PP", "Example:", ".RS", *example(verb), ".RE"]


def man_page(program: Command, others: list[str]) -> str:
    name = program.words[0]
    lines = [f'.TH {name.upper()} 1 "" ringkv "ringkv manual"', ".nr HY 0", ".nh", ".ad l",
             ".SH NAME", rf"{name} \- {escape(program.summary[0].lower() + program.summary[1:])}",
             ".SH SYNOPSIS", escape(program.help.usage),
             ".SH DESCRIPTION", escape(program.help.description)]
    if program.help.notes:
        lines += [".PP", escape(program.help.notes)]
    for title, entries in program.help.sections.items():
        lines += [f'.SH "{escape(title.upper())}"', *entry_list(entries)]
    if program.verbs:
        lines.append('.SH "VERBS IN DETAIL"')
        lines += [line for verb in program.walk() if verb is not program for line in verb_section(verb)]
    if name == "kvnode":
        lines += [".SH FILES", *entry_list(NODE_FILES)]
    lines += [".SH EXAMPLES", *example(program), '.SH "SEE ALSO"', ", ".join(rf"\fB{other}\fR(1)" for other in others)]
    return "\n".join(lines) + "\n"
