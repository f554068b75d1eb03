#!/usr/bin/env python3
"""A chat with history and a live view. Each room is one group of an ordered bucket. README.md explains the design."""
from __future__ import annotations

import argparse
import itertools
import json
import os
import secrets
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import TypeVar

import ringkv

T = TypeVar("T")
BUCKET = "chat"
HISTORY_MESSAGES = 20
LOOK_BACK_MESSAGES = 100  # The live view finds a late message if fewer than this many have overtaken it.
LOOK_BACK_SECONDS = 2  # how often the live view looks for late messages
RETRY_SECONDS = 30
RETRY_CODES = (ringkv.Code.UNAVAILABLE, ringkv.Code.UNKNOWN_OUTCOME, ringkv.Code.OVERLOADED)


def retried(request: Callable[[], T]) -> T:
    """Repeats a request while nodes are failing. The request must be safe to repeat."""
    deadline = time.monotonic() + RETRY_SECONDS
    while True:
        try:
            return request()
        except ringkv.Error as error:
            if error.code not in RETRY_CODES or time.monotonic() > deadline:
                raise
            time.sleep(0.2)


@dataclass(frozen=True)
class Message:
    author: str
    text: str
    is_late: bool = False  # In the history, it stands before a message that the live view has already shown.

    @classmethod
    def of(cls, entry: ringkv.ScanEntry, is_late: bool = False) -> Message:
        try:
            fields = json.loads(entry.values[0])
            return cls(fields["author"], fields["text"], is_late)
        except (ValueError, KeyError, TypeError):
            return cls("?", "(this entry is not a message)", is_late)

    def __str__(self) -> str:
        line = f"{self.author}: {self.text}{' (late)' if self.is_late else ''}"
        # Other people's text must not control the terminal.
        return "".join(character if character.isprintable() else "?" for character in line)


class Room:
    """A message's key is ROOM/NUMBER-RANDOM, and its value is JSON."""

    def __init__(self, db: ringkv.Store, name: str) -> None:
        self._db = db
        self._prefix = f"{name}/".encode()

    def send(self, author: str, text: str) -> None:
        # The number comes from the room and not from a clock, so an answer always sorts after its question.
        latest = self._latest(1)
        number = int(latest[0].key.removeprefix(self._prefix).split(b"-")[0]) + 1 if latest else 1
        # Two writers may pick the same number. The random part keeps their keys apart.
        key = self._prefix + f"{number:012}-{secrets.token_hex(8)}".encode()
        value = json.dumps({"author": author, "text": text}).encode()
        retried(lambda: self._db.put(key, value, bucket=BUCKET))  # A repeat writes the same key and value.

    def history(self) -> list[Message]:
        return [Message.of(entry) for entry in self._latest(HISTORY_MESSAGES)]

    def live(self) -> Iterator[Message]:
        """Yields the history, and then each new message once."""
        latest = self._latest(LOOK_BACK_MESSAGES)
        yield from map(Message.of, latest[-HISTORY_MESSAGES:])
        seen = [entry.key for entry in latest]  # in order; the last one is the reader's place
        while True:
            start = seen[-LOOK_BACK_MESSAGES] if len(seen) >= LOOK_BACK_MESSAGES else self._prefix
            seen = [key for key in seen if key >= start]
            for entry in self._follow(seen[-1] + b"\0" if seen else self._prefix):
                seen.append(entry.key)
                yield Message.of(entry)
            if seen:
                late = self._missed(start, seen)
                seen = sorted(seen + [entry.key for entry in late])
                yield from (Message.of(entry, is_late=True) for entry in late)

    def _latest(self, count: int) -> list[ringkv.ScanEntry]:
        """Returns the latest entries, oldest first."""
        def read() -> list[ringkv.ScanEntry]:
            newest_first = self._db.scan(self._prefix, bucket=BUCKET, reverse=True, page_size=count)
            return list(itertools.islice(newest_first, count))[::-1]
        return retried(read)

    def _follow(self, start: bytes) -> Iterator[ringkv.ScanEntry]:
        """Yields new entries as they arrive, until it is time to look back."""
        deadline = time.monotonic() + LOOK_BACK_SECONDS
        feed = self._db.scan(self._prefix, bucket=BUCKET, start=start, follow=True, wait=LOOK_BACK_SECONDS)
        # After an error, a feed goes on where it was.
        while time.monotonic() < deadline and (entry := retried(lambda: next(feed, None))):
            yield entry

    def _missed(self, start: bytes, seen: list[bytes]) -> list[ringkv.ScanEntry]:
        """Returns the entries that arrived below the reader's place. A scan that follows never returns those."""
        known = set(seen)
        entries = retried(lambda: list(self._db.scan(self._prefix, bucket=BUCKET, start=start, until=seen[-1])))
        return [entry for entry in entries if entry.key not in known]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="A chat with history and a live view.")
    parser.add_argument("--nodes", default=os.environ.get("RINGKV_NODE", "127.0.0.1:7401"),
                        help="client addresses, with commas between them (default: $RINGKV_NODE)")
    parser.add_argument("--room", default="lobby", help="the name of the room (default: lobby)")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("history", help=f"print the latest {HISTORY_MESSAGES} messages")
    commands.add_parser("live", help="print the history and each new message, until Ctrl-C")
    send = commands.add_parser("send", help="send a message")
    send.add_argument("author")
    send.add_argument("text", nargs="?", help="without it, each line of the standard input is a message")
    arguments = parser.parse_args()
    if "/" in arguments.room:
        parser.error("the name of a room must not contain /")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    with ringkv.connect(arguments.nodes) as db:
        try:
            retried(lambda: db.create_bucket(BUCKET, separator="/", exist_ok=True))
        except ringkv.Error as error:
            # A token that may only read or write the bucket can't create it, and an operator has to.
            if error.code != ringkv.Code.FORBIDDEN:
                raise
        room = Room(db, arguments.room)
        if arguments.command == "send":
            for text in sys.stdin if arguments.text is None else [arguments.text]:
                room.send(arguments.author, text.rstrip("\n"))
        else:
            for message in room.live() if arguments.command == "live" else room.history():
                print(message, flush=True)


if __name__ == "__main__":
    try:
        main()
    except ringkv.Error as error:
        sys.exit(f"chat: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
