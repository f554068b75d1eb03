"""Measures what small buckets, backups and loads cost beside many keys, on one node with the default memory.

It loads two stores with values of 100 bytes, one with --keys keys and one with a tenth of them. For each operation it
prints a claim, and at the end a table of the node's CPU time, the bytes that it read, and the elapsed time. The store
is compacted once, and the node is restarted and left to settle before each operation. The exit code is 0 if all claims
hold.

RINGKV_BIN names a folder with kvnode, kvctl and kvbench to use instead of building the preset dist.

Example of a short run: tools/demo large --keys 100000
For a large cluster through its whole life, see tools/demo large cluster --help.
"""
import argparse
import os
import shutil
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass

from large_programs import (Cost, DemoError, Finding, add_place_arguments, markdown_table, number_in, prepare_programs,
                            reserve_folder, run_demo, say)
from large_rows import ROWS, Row, create_small_buckets
from large_store import Store


@dataclass(frozen=True)
class Outcome:
    holds: bool
    text: str
    cost: Cost | None = None
    is_finished: bool = False  # Otherwise the cost is that of a part of the operation.


def rows_with(text: str) -> list[Row]:
    rows = [row for row in ROWS if text.lower() in row.name.lower()]
    if not rows:
        raise argparse.ArgumentTypeError(f"no operation has '{text}' in its name; there are: "
                                         + "; ".join(row.name for row in ROWS))
    return rows


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/demo large", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=number_in(10_000, 999_999_999),
                        default=os.environ.get("RINGKV_DEMO_KEYS") or "10000000",
                        help="keys of the larger store (default: $RINGKV_DEMO_KEYS, or 10000000)")
    parser.add_argument("--only", type=rows_with, action="extend", metavar="TEXT",
                        help="measure only the operations with this text in their name; it may be repeated")
    parser.add_argument("--timeout", type=number_in(1, 86_400), default=900, metavar="SECONDS",
                        help="time limit of each step but the load (default: 900)")
    add_place_arguments(parser)
    return parser.parse_args()


def prepare(store: Store) -> None:
    """The compaction gives a reused store the same shape as a new one, without the remains of earlier runs."""
    if store.is_loaded():
        say(f"reusing the store of {store.keys:,} keys")
    else:
        say(f"loading {store.keys:,} keys")
        store.load()
    shutil.rmtree(store.backups, ignore_errors=True)  # They may be of another release.
    store.drop_small_buckets()
    create_small_buckets(store)
    store.kvctl("compact")


def judge(row: Row, finding: Finding, cost: Cost) -> Outcome:
    is_cheap = row.bytes_read_max is None or cost.bytes_read <= row.bytes_read_max
    bound = "" if row.bytes_read_max is None else f" (at most {row.bytes_read_max / 1e6:g} are wanted)"
    text = f"{finding.text}; {cost.bytes_read / 1e6:,.1f} MB read{bound} in {cost.seconds:.2f} s"
    return Outcome(finding.holds and is_cheap, text, cost, is_finished=True)


def measure(row: Row, store: Store) -> Outcome:
    store.cost = None
    try:
        store.restart()
        finding = row.run(store)
    except (DemoError, OSError) as error:
        return Outcome(False, str(error), store.cost)
    assert store.cost is not None, f"the row '{row.name}' measures nothing"
    return judge(row, finding, store.cost)


def measure_all(rows: Sequence[Row], store: Store, base_port: int) -> list[Outcome]:
    """Prints each claim as soon as it is decided, and leaves the node stopped."""
    outcomes = []
    try:
        store.open(base_port)
        prepare(store)
        for row in rows:
            outcomes.append(outcome := measure(row, store))
            print(f"{'ok' if outcome.holds else 'FAILED'} {row.name}, among {store.keys:,}: {outcome.text}", flush=True)
    except (DemoError, OSError) as error:
        print(f"FAILED the store of {store.keys:,} keys could not be prepared: {error}", flush=True)
        return [Outcome(False, str(error))] * len(rows)
    finally:
        try:
            store.stop()
        except DemoError as error:
            say(f"{error}; killing the node")
            store.kill()
    return outcomes


def cells_of(outcome: Outcome) -> list[str]:
    if (cost := outcome.cost) is None:
        return ["-"] * 3
    figures = [f"{cost.cpu_seconds:.3f}", f"{cost.bytes_read / 1e6:,.1f}", f"{cost.seconds:.2f}"]
    return figures if outcome.is_finished else [f"> {figure}" for figure in figures]


def table(rows: Sequence[Row], outcomes_by_keys: dict[int, list[Outcome]]) -> str:
    lines = [["operation"], *([row.name] for row in rows)]
    for keys, outcomes in outcomes_by_keys.items():
        lines[0] += [f"{keys:,} keys: CPU s", "MB read", "elapsed s"]
        for line, outcome in zip(lines[1:], outcomes):
            line += cells_of(outcome)
    return markdown_table(*lines)


def main() -> int:
    arguments = parse_arguments()
    rows = [row for row in ROWS if row in (arguments.only or ROWS)]
    outcomes_by_keys = {}
    with ExitStack() as cleanup:
        folder = reserve_folder(arguments.dir, cleanup)
        programs = prepare_programs(arguments.timeout)
        for keys in (arguments.keys // 10, arguments.keys):
            store = Store(folder / f"keys-{keys}", keys, programs)
            outcomes_by_keys[keys] = measure_all(rows, store, arguments.base_port)
    print(f"\n{table(rows, outcomes_by_keys)}")
    return 0 if all(outcome.holds for outcomes in outcomes_by_keys.values() for outcome in outcomes) else 1


if __name__ == "__main__":
    run_demo(main)
