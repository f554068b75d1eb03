"""Runs the formatter and the linters. `tools/test lint`, `tools/test format` and `tools/test tidy` call this.

clang-format checks every C and C++ file. The linters check every file that .ci/lint-exempt does not list.
"""
import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from clang_tidy import ClangTidy

EXEMPT_LIST = Path(".ci/lint-exempt")
TOOLS = Path(__file__).resolve().parents[1]
NODE_MODULES = TOOLS.parent / "build/javascript/node_modules"
IGNORED_FOLDERS = {".git", "build", "cluster", "ringkv-data"}  # at the top of a tree that has no git history


def source_files() -> list[Path]:
    """Returns the files of the source tree, including those that have not been added to git yet."""
    if Path(".git").exists():
        listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                                stdout=subprocess.PIPE, text=True, check=True).stdout
        paths = {Path(name) for name in listed.split("\0") if name}
    else:
        tops = [top for top in Path().iterdir() if top.name not in IGNORED_FOLDERS]
        paths = {path for top in tops for path in (top, *top.rglob("*"))}
    return sorted(path for path in paths if path.is_file())


def has_interpreter(path: Path, names: str) -> bool:
    with path.open("rb") as file:
        return re.match(rf"#!.*\b({names})\b".encode(), file.readline(200)) is not None


def is_cpp(path: Path) -> bool:
    return path.suffix in (".c", ".cc", ".h")


def is_python(path: Path) -> bool:
    return path.suffix == ".py" or has_interpreter(path, "python3?")


def is_shell(path: Path) -> bool:
    return path.suffix == ".sh" or has_interpreter(path, "sh|bash|dash")


def is_test(path: Path) -> bool:
    return path.parts[0] == "tests" or path.stem.endswith("_test")


def passes(command: Sequence[str], files: Sequence[Path | str]) -> bool:
    """Runs a checker, which prints its own findings. An empty list of files passes."""
    return not files or subprocess.run([*command, *files], stderr=subprocess.STDOUT, check=False).returncode == 0


class ClangTidyWithoutFalseLeaks(ClangTidy):
    """Clang's analyzer misses the destructor of a std::any in a temporary, and reports its value as leaked."""

    def _counts(self, finding: re.Match[str]) -> bool:
        if "NewDeleteLeaks" in finding[2]:
            allocation = re.search(r"(\S+):\d+:\d+: note: Memory is allocated", finding.string[finding.end():])
            if allocation and Path(allocation[1]).name == "any":
                return False
        return super()._counts(finding)


class Checks:
    """Each public method is one check. It prints its findings and returns whether it passed."""

    def __init__(self) -> None:
        lines = EXEMPT_LIST.read_text().splitlines()
        self._exempt = {Path(line) for line in lines if line and not line.startswith("#")}
        self._all = source_files()
        self._new = [path for path in self._all if path not in self._exempt]

    def exempt_list(self) -> bool:
        """A stale entry would exempt the next new file that gets its path."""
        missing = sorted(self._exempt - set(self._all))
        for path in missing:
            print(f"{EXEMPT_LIST}: {path} does not exist. Update the entry if the file was moved, or else remove it.")
        return not missing

    def clang_format(self) -> bool:
        return passes(["clang-format-22", "--dry-run", "--Werror"], [path for path in self._all if is_cpp(path)])

    def flake8(self) -> bool:
        return passes(["flake8"], [path for path in self._new if is_python(path)])

    def mypy(self) -> bool:
        """Checks one folder at a time, because mypy refuses two modules with the same name."""
        files = [path for path in self._new if is_python(path) and not is_test(path)]
        folders = sorted({path.parent for path in files})
        return all([passes(["mypy"], [path for path in files if path.parent == folder]) for folder in folders])

    def shellcheck(self) -> bool:
        return passes(["shellcheck", "--external-sources", "--format=gcc"],
                      [path for path in self._new if is_shell(path)])

    def eslint(self) -> bool:
        config = TOOLS / "javascript/eslint.config.cjs"
        return passes([str(NODE_MODULES / ".bin/eslint"), "--config", str(config), "--max-warnings=0"],
                      [path for path in self._new if path.suffix in (".js", ".cjs", ".mjs", ".ts")])

    def tsc(self) -> bool:
        """Checks the TypeScript or the JSDoc types in each folder that has a tsconfig.json."""
        return all([passes([str(NODE_MODULES / ".bin/tsc"), "--project"], [path])
                    for path in self._new if path.name == "tsconfig.json"])

    def gofmt(self) -> bool:
        """gofmt exits with 0 even if it prints differences."""
        files = [path for path in self._new if path.suffix == ".go"]
        if not files:
            return True
        run = subprocess.run(["gofmt", "-d", *files], stdout=subprocess.PIPE, text=True, check=False)
        print(run.stdout, end="")
        return run.returncode == 0 and not run.stdout

    def go_vet(self) -> bool:
        """Checks each module, and each other folder as one package with Debian's Go libraries and the modules."""
        modules = [path.parent for path in self._all if path.name == "go.mod"]
        files = [path for path in self._new if path.suffix == ".go" and set(modules).isdisjoint(path.parents)]
        folders = sorted({path.parent for path in files})
        results = []
        with tempfile.TemporaryDirectory() as gopath:
            for module in modules:
                results.append(passes(["env", "-C", str(module), "GO111MODULE=on", "GOPROXY=off", "go", "vet"],
                                      ["./..."]))
                name, = re.findall(r"^module (\S+)", (module / "go.mod").read_text(), re.MULTILINE)
                shutil.copytree(module, Path(gopath, "src", name))
            vet = ["env", "GO111MODULE=off", f"GOPATH=/usr/share/gocode:{gopath}", "go", "vet"]
            results += [passes(vet, [path for path in files if path.parent == folder]) for folder in folders]
        return all(results)

    def clang_tidy(self) -> bool:
        return self._tidy(self._new, self._exempt, together=True, thorough=False)

    def _is_checked_with_its_source(self, path: Path) -> bool:
        """A source that includes its header first reports the header's findings."""
        source = path.with_suffix(".cc")
        if path.suffix != ".h" or source not in self._new:
            return False
        return re.findall(r"^#include (\S+)", source.read_text(), re.MULTILINE)[:1] == [f'"{path}"']

    def thorough_clang_tidy(self) -> bool:
        """Checks each source alone, exempt or not. Of the tests, it checks those that are not exempt."""
        sources = [path for path in self._all if not is_test(path)]
        tests = [path for path in self._new if is_test(path)]
        return all([self._tidy(sources, set(), together=False, thorough=True),
                    self._tidy(tests, self._exempt, together=True, thorough=True)])

    def _tidy(self, files: Sequence[Path], exempt: set[Path], *, together: bool, thorough: bool) -> bool:
        files = [path for path in files if is_cpp(path) and not self._is_checked_with_its_source(path)]
        protos = [path for path in self._all if path.suffix == ".proto"]
        return ClangTidyWithoutFalseLeaks(exempt, protos, together, thorough).check(files)


MODES: dict[str, dict[str, Callable[[Checks], bool]]] = {
    "lint": {"exempt-list": Checks.exempt_list, "clang-format": Checks.clang_format, "flake8": Checks.flake8,
             "mypy": Checks.mypy, "shellcheck": Checks.shellcheck, "eslint": Checks.eslint, "tsc": Checks.tsc,
             "gofmt": Checks.gofmt, "go-vet": Checks.go_vet, "clang-tidy": Checks.clang_tidy},
    "format": {"clang-format": Checks.clang_format},
    "tidy": {"clang-tidy": Checks.thorough_clang_tidy},
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=MODES)
    parser.add_argument("--root", type=Path, default=Path(__file__).parents[2], help="the source tree to check")
    arguments = parser.parse_args()
    os.chdir(arguments.root)
    os.environ["NODE_PATH"] = str(NODE_MODULES)

    checks = Checks()
    results = []
    for name, check in MODES[arguments.mode].items():
        try:
            results.append(check(checks))
        except FileNotFoundError as error:
            print(f"{error.filename} was not found. `tools/install-packages tests` installs the linters.")
            results.append(False)
        print(f"lint: {name} {'passed' if results[-1] else 'FAILED'}", flush=True)
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
