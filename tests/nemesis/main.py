"""The command line of tools/nemesis."""
import argparse
import collections
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
from typing import TYPE_CHECKING

from faults import FAULTS, SITE_FAULTS
from faulty_cluster import NODES_MAX, NODES_MIN, SITE_NODES_MIN
from planned_events import PLANNED_EVENTS
from processes import BIN, ROOT
from settings import WORKLOADS, Settings
from sicknesses import GRACE_S, SICKNESSES
from timeline import Timeline

if TYPE_CHECKING:
    from experiment import Experiment

MINUTES_MAX = 240
SLOWDOWN_MAX = 100
KEPT, BROKEN, COULD_NOT_RUN = 0, 1, 3


def number_up_to(highest: int, text: str) -> float:
    try:
        if 0 < float(text) <= highest:
            return float(text)
    except ValueError:
        pass
    raise argparse.ArgumentTypeError(f"{text!r} is not a number above 0 and up to {highest}")


def names_of(what: str, groups: dict[str, list[str]], text: str) -> list[str]:
    names = [name for word in text.split(",") for name in groups.get(word, [word])]
    for name in names:
        if name not in groups["all"]:
            raise argparse.ArgumentTypeError(
                f"there is no {what} {name!r}; there are {', '.join([*groups['all'], *groups])}")
    return list(dict.fromkeys(names))


def faults_of(text: str) -> list[str]:
    groups = {"all": list(FAULTS), "none": [], "partition": ["halves", "bridge", "link", "one-way"]}
    return names_of("fault", groups, text)


def events_of(text: str) -> list[str]:
    return names_of("planned event", {"all": list(PLANNED_EVENTS), "none": []}, text)


def faults_for(sites: int, text: str) -> list[str]:
    """With one site, "all" leaves out the faults between sites."""
    if sites == 1 and (named := [word for word in text.split(",") if word in SITE_FAULTS]):
        raise argparse.ArgumentTypeError(f"the fault {named[0]!r} needs --sites 2")
    return [fault for fault in faults_of(text) if sites > 1 or fault not in SITE_FAULTS]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="tools/nemesis", allow_abbrev=False,
        description="Runs real nodes on loopback under faults, with clients on the native, HTTP and Redis ports. It "
        "then checks that no acknowledged write is lost, no deleted value is back, no refused write is visible, "
        "every counter is within its bounds, ranges are ordered and complete, watches never go back, "
        "mirrors end equal to their group, indexes agree with their buckets, the keys of a "
        "consistent bucket are linearizable, locks exclude each other, and transfers between accounts are atomic. "
        "The exit code is 0 if all of that holds, 1 if not, 2 for a wrong use, and "
        "3 if it could not run.", epilog="Example: tools/nemesis --minutes 1 --plot timeline.svg")
    parser.add_argument("--minutes", type=lambda text: number_up_to(MINUTES_MAX, text), default=1, metavar="M",
                        help=f"How long faults go on, up to {MINUTES_MAX} (default: 1)")
    faults = parser.add_mutually_exclusive_group()
    faults.add_argument("--faults", default="all", metavar="LIST",
                        help=f"Comma-separated, of {', '.join(FAULTS)}. partition stands for halves, bridge, link "
                        "and one-way; all and none are allowed too (default: all)")
    faults.add_argument("--sick", type=lambda text: names_of("sickness", {"all": list(SICKNESSES)}, text),
                        metavar="LIST", help=f"Make one node at a time sick, and check that no request fails after "
                        f"{GRACE_S} s. Give all, or some of {', '.join(SICKNESSES)}. Each comes at least once")
    faults.add_argument("--planned", type=events_of, metavar="LIST",
                        help="Make only planned events, and check that no request fails and that the writes of each "
                        f"key keep their order. Give all, none, or some of {', '.join(PLANNED_EVENTS)}. The run has "
                        "its own workload and one site")
    parser.add_argument("--workloads", type=lambda text: names_of("workload", {"all": list(WORKLOADS)}, text),
                        metavar="LIST", help=f"Comma-separated, of {', '.join(WORKLOADS)} (default: all)")
    parser.add_argument("--slowdown", type=lambda text: number_up_to(SLOWDOWN_MAX, text), default=1, metavar="F",
                        help=f"Multiplies the clients' pauses, up to {SLOWDOWN_MAX} (default: 1)")
    parser.add_argument("--conflict", choices=("consistent", "lww"), default="consistent",
                        help="The kind of the registers' bucket. Use lww to see the check fail (default: consistent)")
    parser.add_argument("--seed", type=int, default=random.randrange(10 ** 6), metavar="S",
                        help="Chooses the faults and the requests, but not their timing (default: random)")
    parser.add_argument("--plot", type=pathlib.Path, metavar="FILE.svg",
                        help="Draw a timeline of faults, outcomes and latency")
    parser.add_argument("--nodes", type=int, choices=range(NODES_MIN, NODES_MAX + 1), metavar="N",
                        help=f"Nodes at the start, {NODES_MIN} to {NODES_MAX} (default: {NODES_MIN}, and one more if "
                        "nodes leave)")
    parser.add_argument("--sites", type=int, choices=(1, 2), default=1, metavar="N",
                        help=f"With 2, each site has at least {SITE_NODES_MIN} nodes and its own clients, and the "
                        "default bucket is local (default: 1)")
    parser.add_argument("--no-tls", action="store_true", help="Run the cluster without TLS and tokens")
    parser.add_argument("--plant", metavar="NAME",
                        help="Run nodes with a deliberate bug, to see the check fail; kvsim --plant list names them")
    parser.add_argument("--old-node", metavar="KVNODE", type=lambda path: pathlib.Path(path).resolve(),
                        help="Run n2 and n4 with this kvnode of the previous release")
    parser.add_argument("--version", action="store_true", help="Print the commit and exit")
    arguments = parser.parse_args()
    if arguments.plot and (arguments.plot.is_dir() or not os.access(arguments.plot.parent, os.W_OK)):
        parser.error(f"cannot write {arguments.plot}")
    is_planned = arguments.planned is not None
    if is_planned and (arguments.workloads or arguments.sites > 1):
        parser.error("--planned has its own workload and one site; leave out --workloads and --sites")
    arguments.workloads = ["order"] if is_planned else arguments.workloads or list(WORKLOADS)
    if arguments.conflict == "lww" and "locks" in arguments.workloads:
        parser.error("locks need a consistent bucket; give --workloads registers")
    try:
        named = arguments.sick or faults_for(arguments.sites, arguments.faults)
    except argparse.ArgumentTypeError as error:
        parser.error(f"argument --faults: {error}")
    arguments.faults = arguments.planned if is_planned else named
    fewest = max(NODES_MIN, arguments.sites * SITE_NODES_MIN)
    arguments.nodes = arguments.nodes or fewest + ("leave" in arguments.faults)
    if arguments.nodes < fewest:
        parser.error(f"{arguments.sites} sites need at least {fewest} nodes")
    return arguments


def prepare(plant: bool) -> None:
    """Builds the programs, unless RINGKV_BIN says where they are."""
    if "RINGKV_BIN" not in os.environ:
        targets = ["kvnode", "kvctl", "ringkv_shared", "check_history", *(["kvnode_planted"] if plant else [])]
        subprocess.run([ROOT / "tools/build", *targets], check=True)
    if not (BIN / "check_history").exists():  # It runs only after the faults, which may take hours.
        raise FileNotFoundError(f"{BIN} lacks the program check_history")
    os.environ["RINGKV_LIBRARY"] = str(BIN.parent / "lib/libringkv.so.0")


def report(experiment: "Experiment", seed: int) -> str:
    """Prints the figures, and returns the verdict."""
    faults = collections.Counter(episode.fault for episode in experiment.episodes)
    print("faults:", ", ".join(f"{count} {fault}" for fault, count in sorted(faults.items())) or "none")
    for port in sorted({sample.port for sample in experiment.history.samples}):
        outcomes = collections.Counter(sample.outcome for sample in experiment.history.samples if sample.port == port)
        print(f"{port}: {outcomes['ok']} ok, {outcomes['refused']} refused, {outcomes['unknown']} unknown")
    for checked in experiment.checked:
        print(f"checked: {checked}")
    for problem in experiment.problems:
        print(problem)
    return f"FAILED: seed {seed}" if experiment.problems else f"ok: seed {seed} kept every promise"


def main() -> int:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))  # The nodes then end too.
    folder = pathlib.Path(tempfile.mkdtemp(prefix="ringkv-nemesis-"))
    keeps_folder = False
    try:
        prepare(bool(arguments.plant))
        from experiment import Experiment  # It loads the library, which must be built first.
        experiment = Experiment(folder, Settings(
            nodes=arguments.nodes, sites=arguments.sites, faults=arguments.faults, workloads=arguments.workloads,
            seconds=60 * arguments.minutes, seed=arguments.seed, slowdown=arguments.slowdown,
            conflict=arguments.conflict, plant=arguments.plant, tls=not arguments.no_tls,
            old_node=arguments.old_node, is_planned=arguments.planned is not None))
        experiment.run()
        keeps_folder = bool(experiment.problems)
    except (AssertionError, ImportError, OSError, subprocess.SubprocessError) as error:
        print(f"tools/nemesis: could not run: {error}", file=sys.stderr)
        return COULD_NOT_RUN
    except KeyboardInterrupt:
        return 128 + signal.SIGINT
    finally:
        if not keeps_folder:
            shutil.rmtree(folder)
    verdict = report(experiment, arguments.seed)
    if keeps_folder:
        print(f"the history and the logs are in {folder}")
    print(verdict)
    if arguments.plot:
        timeline = Timeline(experiment.history.now())
        arguments.plot.write_text(timeline.to_svg(verdict, experiment.episodes, experiment.history.samples))
    return BROKEN if experiment.problems else KEPT


if __name__ == "__main__":
    sys.exit(main())
