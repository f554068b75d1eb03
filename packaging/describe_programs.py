"""Generates the man pages and the bash and zsh completion of ringkv's programs from their help.

The programs are taken from $RINGKV_BIN, or else from build/release/bin.
Example: RINGKV_BIN=build/dist-tree/bin python3 packaging/describe_programs.py /usr/local/share
"""
import argparse
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from commands import read_command  # noqa: E402
from completion import bash_completion, zsh_completion  # noqa: E402
from man_page import man_page  # noqa: E402

from tools.lib.program_help import HelpError  # noqa: E402

PROGRAMS = ["kvbench", "kvctl", "kvnode", "kvsim", "ringlab"]


def files_of(name: str) -> dict[str, str]:
    program = read_command([name])
    return {f"man/man1/{name}.1": man_page(program, [other for other in PROGRAMS if other != name]),
            f"bash-completion/completions/{name}": bash_completion(program),
            f"zsh/vendor-completions/_{name}": zsh_completion(program)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("share", type=pathlib.Path, help="the directory that stands for /usr/share")
    share = parser.parse_args().share
    try:
        for name in PROGRAMS:
            for path, text in files_of(name).items():
                (share / path).parent.mkdir(parents=True, exist_ok=True)
                (share / path).write_text(text, encoding="utf-8")
    except (HelpError, OSError) as error:
        print(f"describe_programs: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
