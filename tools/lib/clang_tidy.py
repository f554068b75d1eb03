"""Runs clang-tidy on all cores and remembers which files were clean. The working directory is the source tree.

The build's compile_commands.json lists unity files and GCC's precompiled headers, so clang-tidy cannot use it. Every
file is parsed with one fixed set of flags instead, which needs no build. Half of the time for one file goes into the
standard headers, so the sources of one folder can be checked together.
"""
import concurrent.futures
import hashlib
import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

CACHE = Path("build/lint/clean")
GENERATED = Path("build/lint/generated")
FLAGS = ("-xc++", "-std=c++20", "-I.", "-Iinclude", "-isystem", str(GENERATED), '-DRINGKV_SOURCE_DIR="."',
         "-DSPDLOG_COMPILED_LIB", "-DSPDLOG_FMT_EXTERNAL")
# In its default mode the static analyzer follows every assertion into GoogleTest, which can double a file's time.
TEST_FLAGS = (*FLAGS, "-Xclang", "-analyzer-config", "-Xclang", "mode=shallow")
TOGETHER_MAX = 12
C_FLAGS = ("-xc", "-std=c99", "-Iinclude")

FINDING = re.compile(r"^(?:(.+?):\d+:\d+: )?(?:warning|error): .*\[([\w.,-]+)\]$", re.MULTILINE)
INCLUDED = re.compile(r"^\.+ (.+)\n", re.MULTILINE)  # a line that clang prints for -H


def relative(name: str) -> Path:
    """Returns the path relative to the source tree. For a file outside the tree it is absolute."""
    path = Path(name).resolve()
    return path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path


def groups_by_folder(files: Sequence[Path]) -> list[list[Path]]:
    """Headers, C files and sources with a main() stay alone. The largest groups come first, to keep all cores busy."""
    folders: dict[Path, list[Path]] = {}
    for path in files:
        is_alone = path.suffix != ".cc" or "int main(" in path.read_text(errors="replace")
        folders.setdefault(path if is_alone else path.parent, []).append(path)
    groups = [paths[start:start + TOGETHER_MAX] for paths in folders.values()
              for start in range(0, len(paths), TOGETHER_MAX)]
    return sorted(groups, key=len, reverse=True)


class ClangTidy:
    def __init__(self, exempt: set[Path], protos: Sequence[Path], together: bool) -> None:
        """Findings in `exempt` files are dropped. The checked files may include the headers of `protos`."""
        self._exempt = exempt
        self._protos = protos
        self._together = together
        self._digests: dict[Path, str] = {}
        self._started = 0.0
        self._version = b""

    def check(self, files: Sequence[Path]) -> bool:
        """Prints the findings in `files` and returns whether there are none."""
        if not files:
            return True
        if not self._generate_headers():
            return False
        self._started = time.time()
        self._version = subprocess.run(["clang-tidy", "--version"], capture_output=True, check=True).stdout
        changed = [path for path in files if not self._is_known_clean(path)]
        print(f"clang-tidy: {len(changed)} of {len(files)} files need to be checked", flush=True)
        clean = True
        groups = groups_by_folder(changed) if self._together else [[path] for path in changed]
        pool = concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0)))
        try:
            for findings in pool.map(self._findings_in, groups):
                print(findings, end="", flush=True)
                clean = clean and not findings
        finally:
            pool.shutdown(cancel_futures=True)
        return clean

    def _generate_headers(self) -> bool:
        shutil.rmtree(GENERATED, ignore_errors=True)
        GENERATED.mkdir(parents=True)
        command = ["protoc", "--proto_path=.", f"--cpp_out={GENERATED}", *map(str, self._protos)]
        return not self._protos or subprocess.run(command, stderr=subprocess.STDOUT, check=False).returncode == 0

    def _unit_of(self, group: Sequence[Path]) -> Path:
        if len(group) == 1:
            return group[0]
        # The static analyzer looks into included sources only if the name of the main file has this word.
        unit = GENERATED / f"UnifiedSource-{'-'.join(group[0].parts)}"
        unit.write_text("".join(f'#include "{path}"\n' for path in group))
        return unit

    def _findings_in(self, group: Sequence[Path]) -> str:
        path = group[0]
        flags = C_FLAGS if path.suffix == ".c" else TEST_FLAGS if path.parts[0] == "tests" else FLAGS
        run = subprocess.run(["clang-tidy", "--quiet", r"--header-filter=\.(h|cc)$", str(self._unit_of(group)), "--",
                              "-H", *flags], capture_output=True, text=True, errors="replace", check=False)
        heads = list(FINDING.finditer(run.stdout))
        if len(group) > 1 and any("clang-diagnostic-error" in head[2] for head in heads):
            return "".join(self._findings_in([one]) for one in group)  # Their local names may clash.
        if run.returncode < 0 or (run.returncode != 0 and not heads):
            return f"{path}: clang-tidy ended with status {run.returncode}\n{run.stdout}{INCLUDED.sub('', run.stderr)}"
        # A finding's notes follow it, up to the next finding.
        ends = [head.start() for head in heads[1:]] + [len(run.stdout)]
        findings = "".join(run.stdout[head.start():end] for head, end in zip(heads, ends) if self._counts(head))
        if not findings:
            headers = sorted({relative(name) for name in INCLUDED.findall(run.stderr)})
            for one in group:
                self._remember_clean(one, headers)
        return findings

    def _counts(self, finding: re.Match[str]) -> bool:
        """A compile error counts anywhere. Other findings count only in our own files that are not exempt.

        HeaderFilterRegex cannot do this: clang-tidy ignores it for a finding that has a note in the checked file.
        """
        if finding[1] is None or "clang-diagnostic-error" in finding[2]:
            return True
        place = relative(finding[1])
        return not (place.is_absolute() or place.is_relative_to(GENERATED) or place in self._exempt)

    # A cache entry names the headers that a clean file included. It holds one digest of everything that decided the
    # result.

    def _entry_of(self, path: Path) -> Path:
        return CACHE / f"{path}.json"

    def _is_known_clean(self, path: Path) -> bool:
        try:
            entry = json.loads(self._entry_of(path).read_text())
            return bool(entry["digest"] == self._digest_of_inputs(path, [Path(name) for name in entry["headers"]]))
        except (OSError, ValueError, KeyError):
            return False

    def _remember_clean(self, path: Path, headers: Sequence[Path]) -> None:
        # clang-tidy may have seen an earlier version of a file that was edited during this run.
        if any(not file.exists() or file.stat().st_mtime > self._started for file in (path, *headers)):
            return
        entry = self._entry_of(path)
        entry.parent.mkdir(parents=True, exist_ok=True)
        entry.write_text(json.dumps({"digest": self._digest_of_inputs(path, headers),
                                     "headers": [str(header) for header in headers]}))

    def _digest_of_inputs(self, path: Path, headers: Sequence[Path]) -> str:
        settings = [folder / ".clang-tidy" for folder in path.parents if (folder / ".clang-tidy").exists()]
        digest = hashlib.sha256(self._version + bytes([self._together]))
        for file in (Path(__file__), *settings, path, *headers):
            if file not in self._digests:
                self._digests[file] = hashlib.sha256(file.read_bytes()).hexdigest()
            digest.update(f"{self._digests[file]} {file in self._exempt}\n".encode())
        return digest.hexdigest()
