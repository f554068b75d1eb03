"""Reads the examples of a Markdown page. As a program, `pages.py PAGE N FILE` writes its Nth C++ example to FILE."""
import pathlib
import re
import sys


def code_blocks(page, language):
    return re.findall(rf"^```{language}\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL)


def commands(page):
    """Returns each command of the page's console blocks, with the output that the page shows for it."""
    return [(command, output) for block in code_blocks(page, "console")
            for command, output in re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", block, re.MULTILINE)]


if __name__ == "__main__":
    pathlib.Path(sys.argv[3]).write_text(code_blocks(pathlib.Path(sys.argv[1]), "cpp")[int(sys.argv[2]) - 1])
