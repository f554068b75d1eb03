"""Times each feature through each interface, beside a peer. It prints a Markdown table with the worst ratio first.

The peer is Kvrocks, RocksDB or diskcache where one of them has the feature, and otherwise a cheaper interface of
ringkv. A round takes about four minutes.

RINGKV_BIN names a folder with kvnode, kvctl, kvbench and breadth_driver to measure instead of building the preset dist.
The Python rows then use ../lib/libringkv.so.0 from there. The stores are in TMPDIR.

Example: tools/demo breadth --rounds 1 --only 'Redis, 1 node: .*callers' --size pipeline=16 --size batch=100
"""
import argparse
import itertools
import os
import random
import re
import statistics
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from breadth_bench import KVROCKS_PROGRAM, Bench
from breadth_rows import KVROCKS, REDIS_CLI, SIZE_RANGES, Load, Row, Side, all_rows, sizes_of
from breadth_runners import Timing
from large_programs import (ROOT, DemoError, add_port_argument, markdown_table, number_in, prepare_programs,
                            reserve_folder, run_demo, say)

COMMAND_SECONDS_MAX = 600
SIZE_MAX = 1_000_000  # The drivers' stride is a larger prime, so a batch has no key twice.


@dataclass(frozen=True)
class Result:
    row: Row
    ours: Sequence[Timing]  # one for each round
    peers: Sequence[Timing]

    def compared(self, timing: Timing) -> float:
        return timing.cpu_microseconds if self.row.compares_cpu else timing.microseconds

    @property
    def ratio(self) -> float:
        return statistics.median(self.compared(our) / self.compared(peer) for our, peer in zip(self.ours, self.peers))

    def cells(self) -> list[str]:
        return [self.row.name,
                shown(statistics.median(timing.microseconds for timing in self.ours)),
                shown(statistics.median(timing.cpu_microseconds for timing in self.ours)),
                self.row.peer.interface,
                shown(statistics.median(map(self.compared, self.peers))),
                shown(self.ratio)]


def shown(figure: float) -> str:
    return f"{figure:,.0f}" if figure >= 100 else f"{figure:#.3g}".rstrip(".")


def table(results: Sequence[Result]) -> str:
    worst_first = sorted(results, key=lambda result: result.ratio, reverse=True)
    return markdown_table(["row", "µs", "CPU µs", "peer", "its µs", "ratio"], *map(Result.cells, worst_first))


def size(text: str) -> tuple[str, int]:
    name, _, number = text.partition("=")
    if name not in SIZE_RANGES:
        raise argparse.ArgumentTypeError(f"there is no size '{name}'")
    return name, number_in(1, SIZE_MAX)(number)


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(f"'{text}' is no regular expression: {error}") from None


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/demo breadth", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", type=pattern, default="", metavar="PATTERN",
                        help="measure only the rows whose name has a match of this regular expression")
    parser.add_argument("--no-install", action="store_true", help="install no packages; Kvrocks takes 900 MB")
    parser.add_argument("--list", action="store_true", help="print the names of the rows, and measure nothing")
    parser.add_argument("--rounds", type=number_in(1, 99), default=3, help="measurements of each row (default: 3)")
    parser.add_argument("--seconds", type=float, default=0.2,
                        help="length of a measurement, from 0.01 to 60 (default: 0.2)")
    parser.add_argument("--seed", type=number_in(0, 2**32), default=random.randrange(10_000),
                        help="chooses the sizes (default: a random one)")
    parser.add_argument("--size", type=size, action="append", default=[], metavar="NAME=N",
                        help=f"fixes one of the sizes {', '.join(SIZE_RANGES)}; it may be repeated")
    parser.add_argument("--python-package", type=Path, default=ROOT / "python", metavar="DIR",
                        help="the folder that contains the Python package ringkv (default: python)")
    add_port_argument(parser)
    arguments = parser.parse_args()
    arguments.sizes = sizes_of(arguments.seed) | dict(arguments.size)
    if not 0.01 <= arguments.seconds <= 60:
        parser.error("--seconds must be from 0.01 to 60")
    if any(arguments.sizes[name] > arguments.sizes["keys"] for name in ("batch", "large_batch", "page")):
        parser.error("a batch or a page can't be larger than the size `keys`")
    if not (arguments.python_package / "ringkv").is_dir():
        parser.error(f"{arguments.python_package} has no package ringkv")
    return arguments


def measure(bench: Bench, load: Load, rows: Sequence[Row], rounds: int, seconds: float) -> list[Result]:
    """All sides of one load take turns. Every second round runs backwards, so that no side always comes first."""
    timings: dict[Side, list[Timing]] = {side: [] for row in rows for side in (row.peer, row.side)}
    sides = list(timings)
    side = sides[0]
    try:
        for side in sides:
            bench.runner(side).prepare(load)
        for number in range(rounds):
            for side in reversed(sides) if number % 2 else sides:
                bench.settle()
                timings[side].append(bench.runner(side).measure(load, seconds))
    except (DemoError, OSError) as failure:
        raise DemoError(f"{Row(load, side, side).name}: {failure}") from None
    return [Result(row, timings[row.side], timings[row.peer]) for row in rows]


def main() -> int:
    arguments = parse_arguments()
    rows = [row for row in all_rows(arguments.sizes) if arguments.only.search(row.name)]
    if not rows:
        raise DemoError("no row matches --only; --list prints all names")
    if arguments.list:
        print("\n".join(row.name for row in rows))
        return 0
    if not arguments.no_install:
        subprocess.run([ROOT / "tools/install-packages", "breadth"], check=True)
    if not KVROCKS_PROGRAM.exists():
        say("the rows beside Kvrocks are left out, because it is not installed")
        rows = [row for row in rows if row.peer not in (KVROCKS, REDIS_CLI)]
    programs = prepare_programs(COMMAND_SECONDS_MAX, "breadth_driver", "ringkv_shared")

    sizes = " ".join(f"{name}={number}" for name, number in arguments.sizes.items())
    print(f"- Sizes, with --seed {arguments.seed}: {sizes}")
    print(f"- Rounds: {arguments.rounds} of {arguments.seconds} s, with their median")
    print("- Times are for one key of a batch, pipeline, page or scan, and otherwise for one call.")
    print("- The CPU time is that of the servers and the client together.\n", flush=True)
    results = []
    with ExitStack() as cleanup:
        scratch = reserve_folder(None, cleanup)
        os.environ["XDG_STATE_HOME"] = str(scratch)  # A restore keeps its progress there.
        bench = Bench(programs, arguments.python_package.resolve(), arguments.base_port, scratch, cleanup)
        for load, its_rows in itertools.groupby(rows, lambda row: row.load):
            for result in measure(bench, load, list(its_rows), arguments.rounds, arguments.seconds):
                results.append(result)
                say(f"{len(results)} of {len(rows)}: {' | '.join(result.cells())}")
    print(table(results))
    return 0


if __name__ == "__main__":
    run_demo(main)
