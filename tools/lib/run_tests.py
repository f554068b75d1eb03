"""Runs the test suites of a build directory and counts their test cases. `tools/test` calls this after building.

The suites run in two groups at the same time, each under a ctest of its own:

- Real-time suites use clocks, sockets or processes. They mostly wait, so several of them share a core.
- Deterministic suites only compute. They run at a low priority, so they use the CPU time that the first group leaves
  and do not make it miss a deadline.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from xml.etree import ElementTree

from sanitizer_reports import SanitizerReports

# A suite that is not named here counts as a real-time suite, which is the safe choice. The storage suite waits
# for real disks and threads, and would starve at a low priority.
DETERMINISTIC = re.compile(r"layering|dynamo_paper|util|base|wire|gossip|replication|ringlab|planted"
                           r"|instructions|simulation(_.*)?|scripts\..*")
PLAIN_SUITES = "plain_suites.txt"  # tests/PlainRun.cmake writes it into the build directory.
# A build with a sanitizer leaves these suites out, unless they are asked for by name.
SLOW_WITH_SANITIZER = re.compile(r"layering|ringlab|planted|simulation_plants|scripts\..*|http\.console.*"
                                 r"|cluster\.(cluster|converge|identity|soak)")
LOW_PRIORITY = ("nice", "-n", "15")
CORES = len(os.sched_getaffinity(0))
# A real-time suite takes one slot, or as many as its PROCESSORS property says. All of them share one disk.
REAL_TIME_SLOTS = min(2 * CORES, 8)
SLOWEST_SHOWN = 10
OUTPUT_BYTES_MAX = str(10 << 20)  # of one suite in ctest's report; the counts are at the end of the output


@dataclasses.dataclass
class Tally:
    passed: int = 0
    skipped: int = 0
    failed: list[str] = dataclasses.field(default_factory=list)  # the names of the cases
    skipped_suites: list[str] = dataclasses.field(default_factory=list)  # each with its reasons
    seconds: dict[str, float] = dataclasses.field(default_factory=dict)  # of each suite

    def add(self, other: "Tally") -> None:
        self.passed += other.passed
        self.skipped += other.skipped
        self.failed += other.failed
        self.skipped_suites += other.skipped_suites
        self.seconds.update(other.seconds)


def unique(names: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(names))


def last_number(pattern: str, output: str) -> int | None:
    numbers = re.findall(pattern, output, re.MULTILINE)
    return int(numbers[-1]) if numbers else None


def unittest_cases(output: str) -> Tally | None:
    ran = last_number(r"^Ran (\d+) tests? in ", output)
    if ran is None:
        return None
    # Each failed subtest has a heading of its own. A failed setUpClass has one too, but `ran` does not include it.
    headings = unique(re.findall(r"^={70}\n(?:FAIL|ERROR|UNEXPECTED SUCCESS): (\w+ \([\w.]+\))", output, re.MULTILINE))
    skipped = last_number(r"^(?:OK|FAILED) \(.*\bskipped=(\d+)", output) or 0
    failed_cases = [heading for heading in headings if not heading.startswith(("setUp", "tearDown"))]
    return Tally(max(0, ran - skipped - len(failed_cases)), skipped,
                 [re.sub(r"^test\w* \((?:__main__\.)?(.*)\)", r"\1", heading) for heading in headings])


def googletest_cases(output: str) -> Tally | None:
    passed = last_number(r"^\[  PASSED  \] (\d+) tests?\.$", output)
    if passed is None:
        return None
    summary = output.rpartition("\n[  PASSED  ] ")[2]
    return Tally(passed, last_number(r"^\[  SKIPPED \] (\d+) tests?, listed", summary) or 0,
                 unique(re.findall(r"^\[  FAILED  \] ([\w/]+\.[\w/]+)", summary, re.MULTILINE)))


def skip_reasons(output: str) -> str:
    """unittest prints its reasons only with -v."""
    reasons = re.findall(r"""(?:^|\.\.\. )skipped ['"](.+)['"]$""", output, re.MULTILINE)
    reasons += re.findall(r"^\S+:\d+: Skipped\n(.+)$", output, re.MULTILINE)
    return "; ".join(unique(reasons)) or "it gave no reason"


def cases_of_suite(suite: ElementTree.Element) -> Tally:
    """Counts the cases of one suite in ctest's JUnit report."""
    name, status, output = suite.get("name", ""), suite.get("status"), suite.findtext("system-out", "")
    if status == "disabled":
        return Tally(skipped=1, skipped_suites=[f"{name}: it is disabled"])
    # The output of a failed Python test may quote the output of a GoogleTest program, so unittest comes first.
    # Any other program must print something, because a Python file that never calls unittest is silent too.
    tally = (unittest_cases(output) or googletest_cases(output)
             or Tally(passed=1 if status == "run" and output.strip() else 0))
    tally.failed = [f"{name}: {case}" for case in tally.failed]
    if status != "run" and not tally.failed:
        tally.failed.append(name)  # It crashed, timed out or did not start, or it has no cases.
    if not tally.passed and not tally.failed:
        if tally.skipped:
            tally.skipped_suites.append(f"{name}: {skip_reasons(output)}")
        else:
            tally.failed.append(f"{name}: it ran no test")
    return tally


def run_and_report(command: Sequence[str], report: Callable[[str], None]) -> int:
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace") as process:
        for line in process.stdout or ():
            report(line)
    return process.returncode


def show(text: str) -> None:
    print(text, end="", flush=True)


def list_suites(build: Path) -> list[str]:
    listed = subprocess.run(["ctest", "--test-dir", str(build), "--show-only=json-v1"], stdout=subprocess.PIPE,
                            text=True, check=True).stdout
    return [test["name"] for test in json.loads(listed)["tests"]]


def wrong_name(existing: Sequence[str], plain: set[str], prefixes: Sequence[str]) -> str | None:
    if missing := plain.difference(existing):
        return f"tests/PlainRun.cmake names suites that don't exist: {' '.join(sorted(missing))}"
    if unknown := [prefix for prefix in prefixes if not any(name.startswith(prefix) for name in existing)]:
        return f"no suite matches '{' '.join(unknown)}'. The suites are: {' '.join(existing)}"
    return None


def not_asked_for(optional: set[str], suites: Sequence[str], prefixes: Sequence[str]) -> set[str]:
    """A prefix asks for an optional suite if it is that suite's name, or if it matches no other kind of suite."""
    asked = tuple(prefix for prefix in prefixes if all(name in optional for name in suites if name.startswith(prefix)))
    return {name for name in optional.intersection(suites) if name not in prefixes and not name.startswith(asked)}


def needless_with(sanitizer: str, suites: Sequence[str]) -> set[str]:
    """The code under test in a deterministic suite has only one thread."""
    return {name for name in suites if SLOW_WITH_SANITIZER.fullmatch(name)
            or (sanitizer == "thread" and DETERMINISTIC.fullmatch(name))}


def show_slowest(seconds: dict[str, float]) -> None:
    if len(seconds) <= SLOWEST_SHOWN:
        return
    print("The slowest suites:")
    for name in sorted(seconds, key=seconds.__getitem__, reverse=True)[:SLOWEST_SHOWN]:
        print(f"{seconds[name]:7.0f} s  {name}")


def run_suites(folder: Path, suites: Sequence[str], slots: int, launcher: Sequence[str] = ()) -> Tally:
    """Runs the suites of the build directory above `folder`. ctest keeps its logs and its report in `folder`."""
    tally = Tally()
    if not suites:
        return tally
    folder.mkdir(exist_ok=True)
    (folder / "CTestTestfile.cmake").write_text(f'subdirs("{folder.parent}")\n')
    report = folder / "report.xml"
    report.unlink(missing_ok=True)

    def show_result(line: str) -> None:
        if re.match(r" *\d+/\d+ Test +#", line):
            show(line.partition(": ")[2])

    status = run_and_report(
        [*launcher, "ctest", "--test-dir", str(folder), "--parallel", str(slots), "--output-junit", str(report),
         "--test-output-size-passed", OUTPUT_BYTES_MAX, "--test-output-size-failed", OUTPUT_BYTES_MAX,
         "--test-output-truncation", "head", "-R", f"^({'|'.join(map(re.escape, suites))})$"], show_result)
    results = ElementTree.parse(report).findall("testcase") if report.exists() else []
    for suite in results:
        cases = cases_of_suite(suite)
        tally.add(cases)
        tally.seconds[suite.get("name", "")] = float(suite.get("time", "0"))
        if cases.failed:
            show(f"\n---- output of {suite.get('name')}\n{suite.findtext('system-out', '')}\n")
    reported = {suite.get("name") for suite in results}
    tally.failed += [name for name in suites if name not in reported]
    if status != 0 and not tally.failed:
        tally.failed.append(f"ctest ended with status {status}")
    return tally


def run_all(build: Path, suites: Sequence[str], overlap: bool, real_time_slots: int) -> Tally:
    def deterministic_group() -> Tally:
        return run_suites(build / "ctest-deterministic", [name for name in suites if DETERMINISTIC.fullmatch(name)],
                          CORES, LOW_PRIORITY)

    def real_time_group() -> Tally:
        return run_suites(build / "ctest-real-time", [name for name in suites if not DETERMINISTIC.fullmatch(name)],
                          real_time_slots if overlap else 1)

    total = Tally()
    with concurrent.futures.ThreadPoolExecutor(2 if overlap else 1) as pool:
        for group in (pool.submit(deterministic_group), pool.submit(real_time_group)):
            total.add(group.result())
    return total


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="a build directory")
    parser.add_argument("names", nargs="*", help="run only the suites whose names begin with one of these")
    parser.add_argument("--serial", action="store_true", help="give each real-time suite the whole machine")
    parser.add_argument("--all", action="store_true", help="run every suite, with further seeds")
    parser.add_argument("--list", action="store_true", help="print the chosen suites instead of running them")
    parser.add_argument("--sanitizer", choices=("address", "thread"), help="leave out what is too slow with it")
    arguments = parser.parse_intermixed_args()

    build = arguments.build.resolve()
    existing = list_suites(build)
    plain = set((build / PLAIN_SUITES).read_text().split())
    if problem := wrong_name(existing, plain, arguments.names):
        print(f"tools/test: {problem}", file=sys.stderr)
        return 2

    suites = [name for name in existing if not arguments.names or name.startswith(tuple(arguments.names))]
    for_all = set() if arguments.all else set(suites) - plain
    slow = needless_with(arguments.sanitizer, suites) if arguments.sanitizer else set()
    left_out = not_asked_for(for_all | slow, suites, arguments.names)
    suites = [name for name in suites if name not in left_out]
    if arguments.list:
        print(*suites, sep="\n")
        return 0

    os.environ["TEST_ONCE"] = "" if arguments.all else "yes"
    print(f"Running {len(suites)} suites. Each prints one line when it ends.", flush=True)
    reports = SanitizerReports(build / "sanitizer-reports")
    if arguments.sanitizer:
        reports.collect()
    tally = run_all(build, suites, overlap=not arguments.serial,
                    real_time_slots=CORES if arguments.sanitizer else REAL_TIME_SLOTS)
    for path, text in reports.found() if arguments.sanitizer else ():
        show(f"\n---- {path}\n{text}\n")
        tally.failed.append(f"a sanitizer's report in {path}")
    show_slowest(tally.seconds)
    for suite in sorted(tally.skipped_suites):
        print("skipped:", suite)
    for name in tally.failed:
        print("failed:", name)
    if tally.skipped:
        print(f"{tally.skipped} skipped")
    if too_slow := left_out - for_all:
        print("With this sanitizer, these suites run only by name:", *sorted(too_slow))
    if not arguments.all:
        print(f"With --all, tools/test runs further seeds and cases. Suites left to it: {len(left_out - slow)}")
    print(f"{tally.passed} passed, {len(tally.failed)} failed")
    return 1 if tally.failed else 0


if __name__ == "__main__":
    sys.exit(main())
