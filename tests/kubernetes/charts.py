"""Helm, and the manifests that it renders from the chart."""
import copy
import json
import os
import shutil
import subprocess
import sys
import unittest

import yaml
from processes import ROOT, WAIT_S

sys.path += [str(ROOT / "tests/manual"), str(ROOT / "tests/compatibility")]
from old_release import COMMITS  # noqa: E402
from pages import code_blocks  # noqa: E402

CHART = ROOT / "packaging/helm/ringkv"
REQUIRED = {"image": "ringkv:test", "secret": "kv-secret"}
NAMESPACE = "shop"


def program(name):
    found = shutil.which(name, path=f"{ROOT / 'build/helm/bin'}:{os.environ['PATH']}")
    if not found and not shutil.which("micromamba"):
        raise unittest.SkipTest(f"needs {name}, or micromamba to install it")
    assert found, f"{name} was not found. `tools/install-packages tests` installs it into build/helm, with micromamba."
    return found


def helm(*words, values):
    """Runs a verb that needs no cluster, and hides the user's own cluster from it."""
    return subprocess.run([program("helm"), *words, "--namespace", NAMESPACE, "--values", "-"],
                          input=json.dumps(values), capture_output=True, text=True, timeout=WAIT_S,
                          env={**os.environ, "KUBECONFIG": os.devnull})


def render(release="kv", **values):
    """Returns the manifests by their kind and name."""
    answer = helm("template", release, CHART, values=REQUIRED | values)
    assert answer.returncode == 0, answer.stderr
    return {(manifest["kind"], manifest["metadata"]["name"]): manifest
            for manifest in yaml.safe_load_all(answer.stdout) if manifest}


def pack_old_chart(release, folder):
    archive = folder / f"ringkv-{release}.tgz"
    subprocess.run(["git", "-C", ROOT, "archive", "--output", archive, f"{COMMITS[release]}:packaging/helm"],
                   check=True)
    return archive


def restore_pod():
    """Returns the manifest that the manual shows."""
    (manifest,) = map(yaml.safe_load, code_blocks(ROOT / "docs/kubernetes.md", "yaml"))
    manifest["metadata"]["namespace"] = NAMESPACE
    return manifest


def pod_of(owner, name=None):
    """Returns the manifest of a pod of a StatefulSet, a Job or a CronJob, as its controller would make it."""
    spec = owner["spec"]["jobTemplate"]["spec"] if owner["kind"] == "CronJob" else owner["spec"]
    pod = copy.deepcopy(spec["template"])
    name = name or owner["metadata"]["name"]
    pod["metadata"] |= {"name": name, "namespace": NAMESPACE}
    if owner["kind"] == "StatefulSet":
        pod["spec"] |= {"hostname": name, "subdomain": spec["serviceName"]}
        for claim in (template["metadata"]["name"] for template in spec["volumeClaimTemplates"]):
            pod["spec"]["volumes"].append({"name": claim, "persistentVolumeClaim": {"claimName": f"{claim}-{name}"}})
    return pod
