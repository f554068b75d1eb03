"""The steady load of `tools/demo large cluster`, which checks every write that was acknowledged."""
import http.client
import json
import random
import threading
import time
from dataclasses import dataclass

from large_cluster import LARGE_BUCKET, key_of
from large_programs import Finding

STEADY_BUCKET = "steady"
STEADY_KEYS = 5000
ROUNDS_A_SECOND = 100


@dataclass
class Versions:
    """A get may return any version from the last acknowledged one to the last that was sent."""
    acknowledged: int = 0
    sent: int = 0


class SteadyLoad:
    """Each round checks a key of its own bucket and overwrites it, and then gets a random key of the large bucket."""

    def __init__(self, address: str, large_keys: int) -> None:
        self.large_keys = large_keys  # 0 while the large bucket can't be read
        self._connection = http.client.HTTPConnection(address, timeout=30)
        self._written: dict[str, Versions] = {}
        self._latencies: list[float] = []
        self._acknowledged = 0
        self._failures: list[str] = []
        self._wrong: list[str] = []
        self._is_ending = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self) -> "SteadyLoad":
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._is_ending.set()
        self._thread.join()
        self._connection.close()

    def p99_ms(self) -> float:
        return 1000 * sorted(self._latencies)[len(self._latencies) * 99 // 100] if self._latencies else 0

    def verdict(self) -> Finding:
        """Reads each key for the last time. Call it after the load has ended."""
        failures = len(self._failures)
        text = (f"{self._acknowledged:,} writes acknowledged, {failures:,} requests failed, "
                f"the slowest took {1000 * max(self._latencies, default=0):,.0f} ms")
        unchecked = sum(not self._check(key) for key in self._written)
        self._connection.close()
        if self._failures:
            text += f"; the first failure: {self._failures[0]}"
        if self._wrong:
            text += f"; {len(self._wrong):,} wrong answers, such as {self._wrong[0]}"
        return Finding(self._acknowledged > 0 and not self._wrong and unchecked == 0, text)

    def _run(self) -> None:
        due = time.monotonic()
        rounds = 0
        while not self._is_ending.wait(due - time.monotonic()):
            key = f"steady:{rounds % STEADY_KEYS}"
            # A write that can't be checked now stays, so that a later round checks it.
            if self._check(key):
                self._overwrite(key)
            self._check_large_bucket()
            rounds += 1
            due = max(due + 1 / ROUNDS_A_SECOND, time.monotonic())

    def _check(self, key: str) -> bool:
        """Returns whether the key could be read."""
        versions = self._written.get(key)
        if versions is None or versions.acknowledged == 0:
            return True
        value = self._ask("GET", STEADY_BUCKET, key)
        if value is not None and not versions.acknowledged <= value.get("version", 0) <= versions.sent:
            self._wrong.append(f"{key} is {value} after version {versions.acknowledged} was acknowledged")
        return value is not None

    def _overwrite(self, key: str) -> None:
        versions = self._written.setdefault(key, Versions())
        versions.sent = max(time.time_ns() // 1000, versions.sent + 1)  # An earlier run has left lower versions.
        if self._ask("PUT", STEADY_BUCKET, key, json.dumps({"version": versions.sent})) is not None:
            versions.acknowledged = versions.sent
            self._acknowledged += 1

    def _check_large_bucket(self) -> None:
        if keys := self.large_keys:
            number = random.randrange(keys)
            value = self._ask("GET", LARGE_BUCKET, key_of(number))
            if value is not None and value.get("id") != number and self.large_keys:
                self._wrong.append(f"{key_of(number)} is {value}")

    def _ask(self, method: str, bucket: str, key: str, body: str | None = None) -> dict[str, int] | None:
        """Returns the value, which is empty for a put or a missing key, or None after a failure."""
        began_at = time.monotonic()
        try:
            self._connection.request(method, f"/v1/kv/{key}?bucket={bucket}", body)
            response = self._connection.getresponse()
            text = response.read().decode(errors="replace")
            if response.status < 300 or (method == "GET" and response.status == 404):
                return dict(json.loads(text)) if (method, response.status) == ("GET", 200) else {}
            self._failures.append(f"{method} {key}: {response.status} {text}")
        except ValueError:
            self._wrong.append(f"{key} is not JSON")
        except (OSError, http.client.HTTPException) as error:
            self._connection.close()
            self._failures.append(f"{method} {key}: {error}")
        finally:
            self._latencies.append(time.monotonic() - began_at)
        return None
