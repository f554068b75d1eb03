"""Runs clang-tidy on all cores and remembers which files were clean. The working directory is the source tree.

The build's compile_commands.json lists unity files and GCC's precompiled headers, so clang-tidy cannot use it. Every
file is parsed with one fixed set of flags instead, which needs no build. Half of the time for one file goes into the
standard headers, so the sources and headers of a folder can be checked together.
"""
import concurrent.futures
import hashlib
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from lint_cache import LintCache, digest_of, user_cache_folder

PROGRAM = "clang-tidy-22"
# Each run generates its files in a folder of its own below this one. clang-tidy finds .clang-tidy from there.
SCRATCH = Path("build/lint")
GENERATED = "<generated>/"  # stands for that folder in the cache
FLAGS = ("-xc++", "-std=c++23", "-I.", "-Iinclude", "-DSPDLOG_COMPILED_LIB", "-DSPDLOG_FMT_EXTERNAL", "-Wthread-safety")
C_FLAGS = ("-xc", "-std=c99", "-Iinclude")
SOURCES_TOGETHER_MAX = 40
TESTS_TOGETHER_MAX = 12  # Their local names clash more often, and a group with a clash is parsed again.
# Tests run all their paths anyway, and the static analyzer would follow every assertion into GoogleTest.
ANALYZER = ("clang-analyzer-*",)
# These take about nine tenths of clang-tidy's time, so only a thorough run has them.
SLOW_CHECKS = (*ANALYZER, "readability-redundant-*", "misc-unused-using-decls", *(f"bugprone-{name}" for name in (
    "reserved-identifier", "stringview-nullptr", "suspicious-string-compare", "infinite-loop", "sizeof-expression",
    "assert-side-effect", "multiple-statement-macro", "suspicious-semicolon",
    "implicit-widening-of-multiplication-result", "not-null-terminated-result")))

ENTRY_POINT = re.compile(r"\bint (main|LLVMFuzzerTestOneInput)\(")
FINDING = re.compile(r"^(?:(.+?):\d+:\d+: )?(?:warning|error): .*\[([\w.,-]+)\]$", re.MULTILINE)
INCLUDED = re.compile(r"^\.+ (.+)\n", re.MULTILINE)  # a line that clang prints for -H


def relative(name: str) -> Path:
    """Returns the path relative to the source tree. For a file outside the tree it is absolute."""
    path = Path(name).resolve()
    return path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path


def module_of(path: Path) -> tuple[str, ...]:
    return path.parent.parts[:2 if path.parts[0] in ("tests", "tools") else 1]


def source_count(files: Sequence[Path]) -> int:
    return sum(path.suffix != ".h" for path in files)


def groups_of(files: Sequence[Path]) -> list[list[Path]]:
    """Groups the files by folder. Small folders of one module share a group. C files and programs stay alone."""
    alone: list[list[Path]] = []
    folders: dict[Path, list[Path]] = {}
    for path in sorted(files, key=lambda path: (path.suffix == ".h", path)):
        if path.suffix == ".c" or ENTRY_POINT.search(path.read_text(errors="replace")):
            alone.append([path])
        else:
            folders.setdefault(path.parent, []).append(path)

    groups: list[list[Path]] = []
    for paths in sorted(folders.values(), key=source_count, reverse=True):
        most = TESTS_TOGETHER_MAX if paths[0].parts[0] == "tests" else SOURCES_TOGETHER_MAX
        while source_count(paths) > most:
            groups.append(paths[:most])
            paths = paths[most:]
        for group in groups:
            if module_of(group[0]) == module_of(paths[0]) and source_count(group + paths) <= most:
                group.extend(paths)
                break
        else:
            groups.append(paths)
    # The largest groups come first, to keep all cores busy until the end.
    return sorted(groups + alone, key=source_count, reverse=True)


class ClangTidy:
    def __init__(self, exempt: set[Path], protos: Sequence[Path], together: bool, thorough: bool) -> None:
        """Findings in `exempt` files are dropped. The checked files may include the headers of `protos`."""
        self._exempt = exempt
        self._protos = protos
        self._together = together
        self._thorough = thorough
        self._states: dict[str, str] = {}
        self._cache = LintCache(user_cache_folder(), self._state_of)
        self._generated = Path()
        self._started = 0.0
        self._tool = ""
        self._gcc_folder = ""

    def check(self, files: Sequence[Path]) -> bool:
        """Prints the findings in `files` and returns whether there are none."""
        if not files:
            return True
        version = subprocess.run([PROGRAM, "--version"], capture_output=True, text=True, check=True).stdout
        self._tool = digest_of(re.sub(r" *Host CPU.*", "", version) + Path(__file__).read_text())
        # By itself, clang would take the C++ library of the distribution's GCC.
        self._gcc_folder = subprocess.check_output(["g++", "-print-file-name="], text=True).strip()
        SCRATCH.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="generated-", dir=SCRATCH) as generated:
            self._generated = relative(generated)
            if not self._generate_headers():
                return False
            self._started = time.time()
            parses = self._needed_parses(files)
            print(f"clang-tidy: {sum(map(len, parses))} of {len(files)} files need to be checked", flush=True)
            clean = self._run_all(parses)
        self._cache.trim()
        if self._cache.write_error:
            print(f"clang-tidy: the results were not cached: {self._cache.write_error}")
        return clean

    def _generate_headers(self) -> bool:
        command = ["protoc", "--proto_path=.", f"--cpp_out={self._generated}", *map(str, self._protos)]
        return not self._protos or subprocess.run(command, stderr=subprocess.STDOUT, check=False).returncode == 0

    def _needed_parses(self, files: Sequence[Path]) -> list[list[Path]]:
        changed = [path for path in files if not self._cache.is_clean(self._key_of(path))]
        return groups_of(changed) if self._together else [[path] for path in changed]

    def _run_all(self, parses: Sequence[Sequence[Path]]) -> bool:
        shown: set[str] = set()  # Several parses can report the same finding in a header.
        pool = concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0)))
        try:
            for findings in pool.map(self._findings_in, parses):
                print("".join(finding for finding in findings if finding not in shown), end="", flush=True)
                shown.update(findings)
        finally:
            pool.shutdown(cancel_futures=True)
        return not shown

    def _unit_of(self, group: Sequence[Path]) -> Path:
        if len(group) == 1:
            return group[0]
        unit = SCRATCH / self._generated.name / f"group-{'-'.join(group[0].parts)}.cc"
        unit.write_text("".join(f'#include "{path}"\n' for path in group))
        return unit

    def _findings_in(self, group: Sequence[Path]) -> list[str]:
        path = group[0]
        flags = C_FLAGS if path.suffix == ".c" else FLAGS
        off = SLOW_CHECKS if not self._thorough else ANALYZER if path.parts[0] == "tests" else ()
        run = subprocess.run([PROGRAM, "--quiet", r"--header-filter=\.(h|cc)$",
                              "--checks=" + ",".join(f"-{check}" for check in off), str(self._unit_of(group)),
                              "--", "-H", *flags, f"--gcc-install-dir={self._gcc_folder}",
                              "-isystem", str(self._generated)],
                             capture_output=True, text=True, errors="replace", check=False)
        heads = list(FINDING.finditer(run.stdout))
        errors = [head for head in heads if "clang-diagnostic-error" in head[2]]
        if errors and len(group) > 1:
            return self._findings_apart(group, {relative(error[1]) for error in errors if error[1]})
        if run.returncode < 0 or (run.returncode != 0 and not heads):
            return [f"{path}: clang-tidy ended with status {run.returncode}\n{run.stdout}"
                    f"{INCLUDED.sub('', run.stderr)}"]
        # A finding's notes follow it, up to the next finding.
        ends = [head.start() for head in heads[1:]] + [len(run.stdout)]
        findings = [run.stdout[head.start():end] for head, end in zip(heads, ends) if self._counts(head)]
        if not findings:
            self._remember_clean(group, {relative(name) for name in INCLUDED.findall(run.stderr)})
        return findings

    def _findings_apart(self, group: Sequence[Path], with_errors: set[Path]) -> list[str]:
        """Checks a group that doesn't compile, perhaps because local names clash. The files with errors leave it."""
        leaving = [path for path in group if path in with_errors] or group
        rest = [path for path in group if path not in leaving]
        return [finding for files in (*([path] for path in leaving), rest) if files
                for finding in self._findings_in(files)]

    def _counts(self, finding: re.Match[str]) -> bool:
        """A compile error counts anywhere. Other findings count only in our own files that are not exempt.

        HeaderFilterRegex cannot do this: clang-tidy ignores it for a finding that has a note in the checked file.
        """
        if finding[1] is None or "clang-diagnostic-error" in finding[2]:
            return True
        place = relative(finding[1])
        return not (place.is_absolute() or place.is_relative_to(self._generated) or place in self._exempt)

    # The cache sees only contents, and names that are the same in every checkout.

    def _key_of(self, path: Path) -> str:
        files = [*self._settings_of(path), path]
        return " ".join([self._tool, str(self._together), str(self._thorough),
                         *(f"{file} {self._state_of(str(file))}" for file in files)])

    @staticmethod
    def _settings_of(path: Path) -> list[Path]:
        return [folder / ".clang-tidy" for folder in path.parents if (folder / ".clang-tidy").exists()]

    def _remember_clean(self, group: Sequence[Path], included: set[Path]) -> None:
        # clang-tidy may have seen another version of a file that was edited during this run.
        read = {*included, *group, *self._settings_of(group[0])}
        if any(not file.exists() or file.stat().st_ctime > self._started for file in read):
            return
        inputs = sorted(str(file).replace(f"{self._generated}/", GENERATED) for file in included)
        for path in group:
            self._cache.remember_clean(self._key_of(path), inputs)

    def _state_of(self, name: str) -> str:
        if name not in self._states:
            file = Path(name.replace(GENERATED, f"{self._generated}/"))
            self._states[name] = f"{hashlib.sha256(file.read_bytes()).hexdigest()} {file in self._exempt}"
        return self._states[name]
