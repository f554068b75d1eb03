"""A consistent bucket as a dict with str keys and JSON values."""
from __future__ import annotations

import itertools
import json
from collections.abc import Callable, ItemsView, Iterable, Iterator, MutableMapping, ValuesView
from typing import TYPE_CHECKING, Any, Final, TypeVar

from ._arguments import Duration, shared_options
from ._atomic import Get
from ._errors import FailedError, UnknownOutcomeError
from ._gets import exists, get_value
from ._key_change import change_key
from ._library import call, lib
from ._operations import Operation
from ._results import GetResult, key_and_value_of
from ._scans import ScanRequest

if TYPE_CHECKING:
    from ._store import Store

T = TypeVar("T")

_MISSING: Final[Any] = object()
_BATCH_KEYS = 1000
_BATCH_BYTES = 16 << 20
_ENCODER = json.JSONEncoder(allow_nan=False, ensure_ascii=False, separators=(",", ":"))


def _key_of(key: object) -> bytes:
    if not isinstance(key, str):
        raise TypeError(f"a key must be str, not {type(key).__name__}")
    return key.encode("utf-8", "surrogateescape")  # Other clients may have written any bytes.


def _name_of(key: bytes) -> str:
    return key.decode("utf-8", "surrogateescape")


def _check_names(value: object) -> None:
    """json.dumps would turn the key 1 into "1", so the value would not come back as it was."""
    if isinstance(value, dict):
        for name in value:
            if not isinstance(name, str):
                raise TypeError(f"JSON holds only str keys, not {type(name).__name__}")
    if isinstance(value, (dict, list, tuple)):
        for item in value.values() if isinstance(value, dict) else value:
            if isinstance(item, (dict, list, tuple)):
                _check_names(item)


def _json_of(value: object) -> bytes:
    try:
        text = _ENCODER.encode(value)
        _check_names(value)
    except RecursionError:
        raise ValueError("the value is nested too deeply") from None
    return text.encode()


def _value_of(key: str, stored: bytes | None) -> Any:
    try:
        return json.loads(stored or b"")
    except ValueError as error:
        raise ValueError(f"the value of {key!r} is not JSON: {error}") from None


def _batches_of(items: Iterable[T], size_of: Callable[[T], int]) -> Iterator[list[T]]:
    """Takes no further item while a batch is full, so the items need not fit into memory."""
    batch: list[T] = []
    size = 0
    for item in items:
        batch.append(item)
        size += size_of(item)
        if len(batch) == _BATCH_KEYS or size >= _BATCH_BYTES:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def _check_is_consistent(store: Store, bucket: str, timeout: Duration | None) -> None:
    """Only such a bucket allows an atomic read. Unlike the list of buckets, that needs only the right to read."""
    try:
        store.atomic([Get("ringkv.Dict")], bucket=bucket, timeout=timeout)
    except FailedError as error:
        refusal = FailedError(error.code, error.message.removeprefix("entry 0: ").replace("an atomic write", "a dict"))
        refusal.reason = error.reason
        raise refusal from None


class Dict(MutableMapping[str, Any]):
    """A mapping from str to JSON values that any number of threads and processes can use at once.

    `ringkv.open_dict` and `Store.as_dict` return one. Each read returns a copy, so `db[key]["n"] += 1` changes nothing:
    use `modify`. A tuple comes back as a list. A key is not empty. Iteration has no order and is not a snapshot.
    Copy the dict with `dict(db.items())`, because `dict(db)` gets each key by itself.

    `setdefault`, `pop`, `popitem`, `modify` and `del` are atomic. After a conflict they try again until the timeout,
    and then raise ConditionFailedError. A write that raises UnknownOutcomeError may have happened.
    """

    __module__ = "ringkv"

    def __init__(self, store: Store, bucket: str, *, timeout: Duration | None = None, owns_store: bool = False) -> None:
        """Use `ringkv.open_dict` or `Store.as_dict` to get a dict."""
        _check_is_consistent(store, bucket, timeout)
        self.store = store
        self._timeout = timeout
        self.bucket = bucket
        self._owns_store = owns_store

    @property
    def bucket(self) -> str:
        return self._bucket

    @bucket.setter
    def bucket(self, name: str) -> None:
        self._bucket = name
        self._options = shared_options("bucket timeout", name, self._timeout)

    def __getitem__(self, key: str) -> Any:
        if not (name := _key_of(key)) or (stored := get_value(self.store._handle, self._options, name)) is None:
            raise KeyError(key)
        return _value_of(key, stored)

    def __setitem__(self, key: str, value: Any) -> None:
        self.set(key, value)

    def __delitem__(self, key: str) -> None:
        self._take(key, _MISSING, lambda found: None)

    def __contains__(self, key: object) -> bool:
        is_key = isinstance(key, str) and key != ""
        return is_key and exists(self.store._handle, self._options, _key_of(key))

    def __iter__(self) -> Iterator[str]:
        return (_name_of(key) for key, _ in self._scan(keys_only=True))

    def __len__(self) -> int:
        return self.store.count(bucket=self.bucket, timeout=self._timeout)

    def __bool__(self) -> bool:
        return any(True for _ in self._scan(keys_only=True, page_size=1))

    def __repr__(self) -> str:
        return f"<ringkv.Dict of the bucket {self.bucket!r}>"

    def items(self) -> ItemsView[str, Any]:
        return _Items(self)

    def values(self) -> ValuesView[Any]:
        return _Values(self)

    def set(self, key: str, value: Any, ttl: Duration | None = None) -> None:
        """Like db[key] = value, but the key expires after `ttl`, which is a number of seconds or a timedelta."""
        name, text = _key_of(key), _json_of(value)
        options = shared_options("bucket ttl timeout", self.bucket, ttl, self._timeout)
        call(lib.ringkv_put, self.store._handle, options, name, len(name), text, len(text), None)

    def setdefault(self, key: str, default: Any = None) -> Any:
        name, text = _key_of(key), _json_of(default)

        def put_if_missing(found: GetResult) -> tuple[Operation | None, Any]:
            return (None, _value_of(key, found.value)) if found else (Operation.set(text), default)

        return self._change(name, put_if_missing)

    def pop(self, key: str, default: Any = _MISSING) -> Any:
        return self._take(key, default, lambda found: _value_of(key, found.value))

    def popitem(self) -> tuple[str, Any]:
        gone = object()
        for name, _ in self._scan(keys_only=True, page_size=16):
            key = _name_of(name)
            if (value := self.pop(key, gone)) is not gone:
                return key, value
        raise KeyError("popitem(): the dict is empty")

    def modify(self, key: str, function: Callable[[Any], Any], default: Any = _MISSING) -> Any:
        """Replaces the key's value with function(value), and returns that. The key keeps its expiry.

        For a missing key, the function gets a copy of `default`. Without one, modify raises KeyError. The function runs
        again after a conflict, so it should have no other effects. If it raises an exception, nothing is written.
        If it returns None for a dict or a list, as `list.sort` and `dict.update` do, modify raises TypeError.
        """
        name, text = _key_of(key), None if default is _MISSING else _json_of(default)

        def replace(found: GetResult) -> tuple[Operation, Any]:
            if not found and text is None:
                raise KeyError(key)
            given = _value_of(key, found.value if found else text)
            value = function(given)
            if value is None and isinstance(given, (dict, list)):
                raise TypeError(f"the function returned None for the {type(given).__name__} of key {key!r}; return the "
                                "new value, or assign db[key] = None to store None")
            return Operation.set(_json_of(value), keep_ttl=bool(found)), value

        return self._change(name, replace)

    def update(self, other: Any = (), /, **named: Any) -> None:
        """Takes the arguments of dict.update, and writes in batches. After an error, some keys may be written."""
        if isinstance(other, Dict):
            other = other.items()
        given: Iterable[Any] = ((key, other[key]) for key in other.keys()) if hasattr(other, "keys") else other
        pairs = ((_key_of(key), _json_of(value)) for key, value in itertools.chain(given, named.items()))
        for batch in _batches_of(pairs, lambda pair: len(pair[0]) + len(pair[1])):
            if errors := self.store._put_all(batch, self._options):
                raise next((error for error in errors if isinstance(error, UnknownOutcomeError)), errors[0])

    def clear(self) -> None:
        """Deletes the keys in batches. After an error, some keys may be gone."""
        for batch in _batches_of((key for key, _ in self._scan(keys_only=True)), len):
            self.store._delete_many(batch, bucket=self.bucket, timeout=self._timeout)

    def close(self) -> None:
        """Closes the store if `open_dict` has opened it."""
        if self._owns_store:
            self.store.close()

    def __enter__(self) -> Dict:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _scan(self, *, keys_only: bool = False, page_size: int | None = None) -> Iterator[tuple[bytes, bytes | None]]:
        request = ScanRequest(b"", bucket=self.bucket, keys_only=keys_only, page_size=page_size, timeout=self._timeout)
        return self.store._entries_of(request.begin(self.store._handle, request.options()), key_and_value_of)

    def _change(self, name: bytes, decide: Callable[[GetResult], tuple[Operation | None, Any]]) -> Any:
        return change_key(self.store, self.bucket, name, decide, self._timeout)

    def _take(self, key: str, default: Any, result_of: Callable[[GetResult], Any]) -> Any:
        def take(found: GetResult) -> tuple[Operation | None, Any]:
            return (Operation.delete(), result_of(found)) if found else (None, _MISSING)

        taken = self._change(name, take) if (name := _key_of(key)) else _MISSING
        if taken is _MISSING and default is _MISSING:
            raise KeyError(key)
        return default if taken is _MISSING else taken


class _Items(ItemsView[str, Any]):
    _mapping: Dict

    def __iter__(self) -> Iterator[tuple[str, Any]]:
        for name, stored in self._mapping._scan():
            key = _name_of(name)
            yield key, _value_of(key, stored)


class _Values(ValuesView[Any]):
    _mapping: Dict

    def __iter__(self) -> Iterator[Any]:
        return (value for _, value in self._mapping.items())

    def __contains__(self, value: object) -> bool:
        return value in iter(self)
