"""Asks a node which keys it lists and counts, through kvctl and through HTTP. Updates go through HTTP."""
import contextlib
import http.client
import json
import urllib.parse
from typing import Any

from backups import ctl
from processes import WAIT_S, Node, wait_until


def listed(node: Node, bucket: str, *flags: str) -> list[str]:
    """Returns the keys in the order of `kvctl scan`."""
    keys: list[str] = ctl(node, "--bucket", bucket, "scan", *flags).stdout.decode().split()
    return keys


def http_call(node: Node, method: str, path: str, parameters: dict[str, str], request: object = None) -> Any:
    with contextlib.closing(http.client.HTTPConnection(node.url.removeprefix("http://"), timeout=WAIT_S)) as connection:
        target = f"{path}?{urllib.parse.urlencode(parameters)}" if parameters else path
        if request is None:
            connection.request(method, target)
        else:
            connection.request(method, target, json.dumps(request), {"Content-Type": "application/json"})
        response = connection.getresponse()
        body = response.read()
    assert response.status == 200, (path, parameters, response.status, body)
    return json.loads(body)


def http_get(node: Node, path: str, **parameters: str) -> Any:
    return http_call(node, "GET", path, parameters)


def update(node: Node, bucket: str, key: str, *operations: dict[str, object]) -> Any:
    """Returns the result of each operation."""
    return http_call(node, "POST", "/v1/update", {"bucket": bucket}, {"key": key, "ops": operations})["results"]


def listed_over_http(node: Node, bucket: str, cursor: str, parameters: dict[str, str]) -> list[str]:
    """Returns all keys of a scan that come after the cursor."""
    keys = []
    while cursor:
        page = http_get(node, "/v1/keys", bucket=bucket, after=cursor, **parameters)
        keys += [entry["key"] for entry in page["entries"]]
        cursor = page["after"]
    return keys


def wait_for_erasure(node: Node, keys: int, expiring: int) -> None:
    """Waits until the node stores only its live keys, of which `expiring` have an expiry."""
    def is_erased() -> bool:
        statistics = node.json("stats", node.name)
        # The transient records are the tombstones and the values that have an expiry.
        return (statistics["store.keys"], statistics["transient.records"]) == (keys, expiring)

    wait_until(is_erased, f"{node.name} to erase the tombstones and the expired keys")


def wait_for_usage(node: Node, expected: dict[str, int]) -> None:
    """Waits until /v1/usage is complete, and shows exactly these numbers of keys by bucket."""
    report = {}

    def is_counted() -> bool:
        report.update(http_get(node, "/v1/usage"))
        is_complete = not report["counting"] and not report["partial"]
        return is_complete and {bucket["name"]: bucket["keys"] for bucket in report["buckets"]} == expected

    try:
        wait_until(is_counted, f"the usage {expected}")
    except AssertionError as error:
        raise AssertionError(f"{error}; the last report was {report}") from None
