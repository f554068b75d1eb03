#!/usr/bin/env python3
"""Adds items to a shopping cart over HTTP, each from its own thread, and prints the cart.

Usage: shopping_cart.py URL[,URL...] CART [ITEM...]
For example: shopping_cart.py http://127.0.0.1:7413,http://127.0.0.1:7423 ada milk eggs bread

No item is lost, although the threads write the same key without a lock and nodes may fail meanwhile.
It needs only Python's standard library.
"""
import base64
import http.client
import json
import sys
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from email.message import Message

TRIES = 12
PAUSE_S = 0.25
NODE_TIMEOUT = "2s"
SOCKET_TIMEOUT_S = 5  # This is longer than the node's timeout, so that a 504 can arrive with its operation id.


class StoreError(Exception):
    """The cluster has refused a request, or could not serve it."""


@dataclass
class Answer:
    status: int  # 0 if no answer came
    headers: Message
    body: bytes

    def may_succeed_later(self) -> bool:
        return self.status in (0, 408, 429, 502, 503, 504, 507)

    def unknown_operation(self) -> str | None:
        """The id of a write whose outcome the node doesn't know. A proxy's own 504 has no id."""
        return self.headers.get("Ringkv-Operation-Id") if self.status == 504 else None

    def error(self) -> StoreError:
        return StoreError(self.body.decode(errors="replace"))


class Carts:
    """Stores each cart as a JSON list of its items. Any node can serve any key."""

    def __init__(self, urls: list[str]) -> None:
        self.urls = [url.rstrip("/") for url in urls]
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def read(self, cart: str) -> tuple[set[str], str]:
        """Returns the items, and the context that says which versions they came from."""
        for _ in range(TRIES):
            answer = self.send("GET", cart, "&format=json")
            if answer.status in (200, 404):
                # Concurrent writes have left several values, the siblings. Their union loses no item.
                values = json.loads(answer.body).get("values", [])
                items = {item for value in values for item in json.loads(base64.b64decode(value))}
                return items, answer.headers.get("Ringkv-Context", "none")
            self.prepare_retry(answer)
        raise answer.error()

    def add(self, cart: str, item: str) -> None:
        items, context = self.read(cart)
        body = json.dumps(sorted(items | {item})).encode()
        # The write replaces only the values that we have read. A value that came since stays as a sibling.
        headers = {"Ringkv-Context": context}
        for _ in range(TRIES):
            answer = self.send("PUT", cart, body=body, headers=headers)
            if answer.status == 200:
                return
            operation_id = answer.unknown_operation()
            if operation_id is None:
                # After a broken connection or a proxy's error, the write may have been applied, but we have no id.
                # The next try may then write a second copy, which is only a sibling with the same items.
                self.prepare_retry(answer)
            elif "Ringkv-Operation-Id" not in headers:
                # The write may have been applied. With its id, a repetition never applies it twice.
                # The node that was asked first knows most about it, so we stay there.
                headers["Ringkv-Operation-Id"] = operation_id
                print(f"{item}: the outcome is unknown; repeating the write with its id", file=sys.stderr)
            else:
                # The outcome can stay unknown for good. Adding an item twice does no harm, so we write anew.
                del headers["Ringkv-Operation-Id"]
                self.prepare_retry(answer)
        raise answer.error()

    def prepare_retry(self, answer: Answer) -> None:
        """Goes on to the next node, unless the request itself is wrong."""
        if not answer.may_succeed_later():
            raise answer.error()
        self.urls.append(self.urls.pop(0))
        print(f"{answer.error()}; trying {self.urls[0]}", file=sys.stderr)
        time.sleep(PAUSE_S)

    def send(self, method: str, cart: str, query: str = "", body: bytes | None = None,
             headers: dict[str, str] | None = None) -> Answer:
        # Unlike a path, key_b64 carries any key unchanged.
        key = base64.urlsafe_b64encode(f"cart:{cart}".encode()).decode()
        url = f"{self.urls[0]}/v1/kv?key_b64={key}&timeout={NODE_TIMEOUT}{query}"
        request = urllib.request.Request(url, body, headers or {}, method=method)
        try:
            try:
                response = self.opener.open(request, timeout=SOCKET_TIMEOUT_S)
            except urllib.error.HTTPError as refusal:
                response = refusal
            with response:
                return Answer(response.status, response.headers, response.read())
        except (OSError, http.client.HTTPException) as error:
            return Answer(0, Message(), f"no answer from {self.urls[0]}: {error}".encode())


def main(urls: list[str], cart: str, items: list[str]) -> int:
    try:
        with ThreadPoolExecutor(max_workers=8) as shoppers:
            list(shoppers.map(lambda item: Carts(urls).add(cart, item), items))
        contents, _ = Carts(urls).read(cart)
    except StoreError as error:
        print(f"giving up: {error}", file=sys.stderr)
        return 1
    for item in sorted(contents):
        print(item)
    return 0


if __name__ == "__main__":
    if len(sys.argv) < 3 or not sys.argv[1].startswith(("http://", "https://")):
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1].split(","), sys.argv[2], sys.argv[3:]))
