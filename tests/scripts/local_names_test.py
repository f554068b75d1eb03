"""No two files of one translation unit declare the same local name.

The compiler accepts two such functions if their parameters differ, and a call may then reach the other file's function.
"""
import collections
import json
import os
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("RINGKV_BIN", ROOT / "build/release/bin")).parent
UNNAMED_NAMESPACE = re.compile(r"^namespace \{$(.*?)^\}  // namespace$", re.MULTILINE | re.DOTALL)
# clang-format begins each declaration of a namespace in the first column. The compiler compares aliases itself.
DECLARATION = re.compile(r"^(?:(?:struct|class|enum class|enum) (\w+)"
                         r"|(?!template|namespace|static_assert|using)"
                         r"(?:\[\[\w+\]\] )?\w[^=(\n]*? (\w+)(?:[({\[;]| =))",
                         re.MULTILINE)


def local_names(source):
    return {"".join(names) for block in UNNAMED_NAMESPACE.findall(source) for names in DECLARATION.findall(block)}


def clashes(unit, read):
    """Returns the files of each name that is declared more than once in the text of a generated unit."""
    files = collections.defaultdict(list)
    for macros, file in re.findall(r'((?:^#define .*\n)*)#include "(.*\.cc)"', unit, re.MULTILINE):
        renamed = set(re.findall(r"#define (\w+)", macros))
        if "ringkv" not in renamed:
            source = read(file)
            scope = "".join(re.findall(r"^namespace (ringkv\S*)", source, re.MULTILINE)[:1])
            for name in local_names(source) - renamed:
                files[f"{scope}::{name}"].append(file)
    return {name: found for name, found in files.items() if len(found) > 1}


class LocalNames(unittest.TestCase):
    def test_none_stands_twice_in_a_unit(self):
        for command in json.loads((BUILD / "compile_commands.json").read_text()):
            if "/unity/" in command["file"]:
                with self.subTest(command["file"]):
                    found = clashes(pathlib.Path(command["file"]).read_text(), lambda file: (ROOT / file).read_text())
                    self.assertEqual(found, {}, "rename one of them, or see cmake/LocalNames.cmake")

    def test_overloads_of_two_files_are_found_unless_one_is_renamed(self):
        def read(file):
            return f"namespace ringkv {{\nnamespace {{\nint size_of({file[:-3]} x) {{}}\n}}  // namespace\n"

        self.assertEqual(clashes('#include "int.cc"\n#include "long.cc"\n', read),
                         {"ringkv::size_of": ["int.cc", "long.cc"]})
        self.assertEqual(clashes('#include "int.cc"\n#define size_of other\n#include "long.cc"\n', read), {})


if __name__ == "__main__":
    unittest.main()
