"""Runs kvbench for the tests that need it to have measured something."""
import json

from processes import DONE, run

RUNS_MAX = 10


def bench_once(*words):
    answer = run("kvbench", *words, timeout=300)
    assert answer.returncode == DONE, (words, answer.stderr)
    return json.loads(answer.stdout)


def bench_until_some(figure, *words):
    """Returns the figures of a run in which that figure is above zero. No request of any run may fail.

    One stall of the disk or the processor can last as long as a short run, which then counts nothing.
    """
    for _ in range(RUNS_MAX):
        figures = bench_once(*words)
        assert (figures["errors"], figures["unknown"]) == (0, 0), (words, figures)
        if figures[figure] > 0:
            return figures
    raise AssertionError(f"no {figure} in {RUNS_MAX} runs of {words}")
