"""Reads the rates that the benchmarks print, and formats them as a Markdown table."""
import csv
import json
import re
import statistics
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field


class ComparisonError(Exception):
    """The comparison can't go on. The message is for the user."""


@dataclass
class Row:
    request: str
    system: str
    guarantee: str
    measure: Callable[[], float]
    rates: list[float] = field(default_factory=list)


def kvbench_rate(output: str) -> float:
    report = json.loads(output)
    for name in ("errors", "unknown", "misses"):
        if report[name]:
            raise ComparisonError(f"kvbench counted {report[name]} {name}: {output.strip()}")
    return float(report["ops_per_s"])


def valkey_benchmark_rate(output: str) -> float:
    """Returns sequences per second. valkey-benchmark counts each command of a sequence as a request."""
    reports = list(csv.DictReader(output.splitlines()))
    if len(reports) != 1:
        raise ComparisonError(f"expected one result from valkey-benchmark, but it printed: {output}")
    return float(reports[0]["rps"]) / len(reports[0]["test"].split(" ; "))


def dqlite_benchmark_rate(report: str, warm_up_seconds: int, seconds: int) -> float:
    """Counts the writes that began after the warm-up. The report has the start of each, in nanoseconds."""
    writes, _, errors = report.partition("\nerrors\n")
    # The end of the run cancels the write that is under way.
    if failures := [line for line in errors.splitlines() if line and not line.endswith("context deadline exceeded")]:
        raise ComparisonError(f"dqlite-benchmark counted {len(failures)} errors, such as: {failures[0]}")
    starts = [int(start) for start in re.findall(r"^(\d+) [\d.]+$", writes, re.MULTILINE)]
    if not starts:
        raise ComparisonError(f"dqlite-benchmark made no write: {report}")
    return sum(start >= starts[0] + warm_up_seconds * 10**9 for start in starts) / seconds


def three_digits(rate: float) -> str:
    return f"{float(f'{rate:.3g}'):,.0f}"


def table(rows: Sequence[Row]) -> str:
    """Names a request only in the first of its adjacent rows."""
    lines = ["| request | system | guarantee | a second | range |", "|---|---|---|---|---|"]
    previous = None
    for row in rows:
        cells = [row.request if row.request != previous else "", row.system, row.guarantee,
                 three_digits(statistics.median(row.rates)),
                 f"{three_digits(min(row.rates))} to {three_digits(max(row.rates))}"]
        lines.append(f"| {' | '.join(cells)} |")
        previous = row.request
    return "\n".join(lines)
