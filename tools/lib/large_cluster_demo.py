"""Takes a large cluster through its whole life, under a steady load whose acknowledged writes are checked.

It loads three nodes with the default memory, so that each holds all --keys keys. The values are JSON of 100 bytes
with an index, and every tenth key has a ttl. It then kills a node and lets it catch up, replaces one, adds one, makes a
full and an incremental backup, restores them into three more nodes, scrubs, and drops the bucket. It prints a claim for
each step, and at the end a table. The exit code is 0 if all claims hold. It needs about 1.5 GB of disk for each million
keys.

RINGKV_BIN names a folder with kvnode, kvctl and kvbench to use instead of building the preset dist.

Example of a short run: tools/demo large cluster --keys 100000
Example of single steps: tools/demo large cluster --dir build/large --step load
                         tools/demo large cluster --dir build/large --step scrub
"""
import argparse
from contextlib import ExitStack
from pathlib import Path

from large_cluster import Cluster
from large_load import STEADY_BUCKET, SteadyLoad
from large_programs import (DemoError, Finding, add_place_arguments, markdown_table, number_in, prepare_programs,
                            reserve_folder, run_demo)
from large_steps import STEPS, Run

HEAD = ["step", "keys", "elapsed s", "s a million", "CPU s a million", "MB read", "node's memory MiB", "load's p99 ms"]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/demo large cluster", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=number_in(10_000, 999_999_999), default=30_000_000,
                        help="keys to load. A load that was interrupted goes on (default: 30000000)")
    parser.add_argument("--load-minutes", type=number_in(1, 10_000), default=60, metavar="MINUTES",
                        help="end the load after this time, with the keys that it has stored (default: 60)")
    parser.add_argument("--step", choices=STEPS, action="append", metavar="NAME",
                        help=f"run only this step; it may be repeated. The steps are {', '.join(STEPS)}. "
                        "The load comes first if the cluster has no keys")
    parser.add_argument("--timeout", type=number_in(1, 86_400), default=7200, metavar="SECONDS",
                        help="time limit of each command (default: 7200)")
    add_place_arguments(parser)
    return parser.parse_args()


def cells_of(run: Run) -> list[str]:
    if (cost := run.cluster.cost) is None or run.keys_of_job == 0:
        return ["-"] * (len(HEAD) - 1)
    millions = run.keys_of_job / 1e6
    figures = (run.keys_of_job, cost.seconds, cost.seconds / millions, cost.cpu_seconds / millions,
               cost.bytes_read / 1e6, run.cluster.memory_bytes_max / 2**20, run.load.p99_ms())
    return [f"{figure:,.0f}" if figure >= 100 else f"{figure:.1f}" for figure in figures]


def take_step(name: str, cluster: Cluster, folder: Path, arguments: argparse.Namespace) -> tuple[Finding, list[str]]:
    """Returns the claim and the step's figures."""
    cluster.cost = None
    load = SteadyLoad(cluster.address("http"), cluster.keys)
    run = Run(cluster, load, folder, base_port=arguments.base_port, keys_wanted=arguments.keys,
              load_seconds_max=60 * arguments.load_minutes, keys_of_job=cluster.keys)
    try:
        cluster.settle()
        with load:
            finding = STEPS[name](run)
        cluster.wait("converged")
        cluster.settle()  # A restart would make the cleaning of the indexes more expensive.
    except (DemoError, OSError) as error:
        finding = Finding(False, str(error))
    cells = cells_of(run)
    verdict = load.verdict()
    return Finding(finding.holds and verdict.holds, f"{finding.text}; {verdict.text}"), cells


def main() -> int:
    arguments = parse_arguments()
    rows, holds = [], True
    with ExitStack() as cleanup:
        folder = reserve_folder(arguments.dir, cleanup)
        cluster = Cluster(folder / "cluster", prepare_programs(arguments.timeout))
        cleanup.callback(cluster.stop)
        cluster.open(arguments.base_port)
        cluster.wait("converged")
        cluster.kvctl("bucket", "create", STEADY_BUCKET, "--conflict", "lww", "--if-missing")
        cluster.kvctl("index", "create", STEADY_BUCKET, "by-version", "--field", "version:number")
        chosen = {*(arguments.step or STEPS), *(["load"] if cluster.keys == 0 else [])}
        for name in (name for name in STEPS if name in chosen):
            finding, cells = take_step(name, cluster, folder, arguments)
            print(f"{'ok' if finding.holds else 'FAILED'} {name} in {cells[1]} s: {finding.text}", flush=True)
            rows.append([name, *cells])
            if not (holds := finding.holds):
                break  # The later steps would drop what shows the cause.
    print(f"\n{markdown_table(HEAD, *rows)}")
    return 0 if holds else 1


if __name__ == "__main__":
    run_demo(main)
