"""Debian's prometheus and promtool for tests, and a reader of /metrics."""
import os
import re
import shutil
import subprocess

from processes import ROOT, WAIT_S
from support import request

MONITORING = ROOT / "tools/monitoring"


def program(name):
    found = shutil.which(name, path=f"{ROOT / 'build/prometheus/usr/bin'}:{os.environ['PATH']}")
    assert found, f"{name} was not found. `tools/install-packages tests` unpacks it into build/prometheus."
    return found


def promtool(*words, stdin=b""):
    """Returns the exit code and all output."""
    answer = subprocess.run([program("promtool"), *words], input=stdin, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT,
                            timeout=WAIT_S)
    return answer.returncode, answer.stdout.decode()


def samples_of(page):
    """Returns (name, labels, value) for each line of /metrics."""
    return [(name, dict(re.findall(r'(\w+)="([^"]*)"', labels)), float(value))
            for name, labels, value in re.findall(r"^(\w+)(\S*) (\S+)$", page, re.MULTILINE)]


class Scrape:
    """One answer of /metrics. `types` maps each family to its type, and `samples` holds (name, labels, value)."""

    def __init__(self, node_or_url):
        self.response = request(node_or_url, "GET", "/metrics")
        assert self.response.status == 200, self.response
        text = self.response.body.decode()
        self.types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE))
        self.samples = samples_of(text)

    def sum(self, name, /, **wanted):
        values = [value for found, labels, value in self.samples if found == name and wanted.items() <= labels.items()]
        assert values, f"there is no sample {name} {wanted}"
        return sum(values)

    def counts(self):
        """The samples of all counters and histograms."""
        return {(name, *labels.values()): value for name, labels, value in self.samples
                if self.types.get(name) != "gauge"}
