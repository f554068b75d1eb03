"""Creates and revokes API tokens and join tokens."""
from __future__ import annotations

import ctypes
from collections.abc import Iterable
from dataclasses import dataclass, field

from ._arguments import Duration, milliseconds_of, string_of, strings_of
from ._library import Handle, call, call_for, lib, text_of


@dataclass(frozen=True)
class NewToken:
    """An API token. The cluster keeps only its hash, so it cannot be shown again. repr() leaves out the secret."""

    __module__ = "ringkv"

    name: str
    token: str = field(repr=False)
    ca_pem: str = field(repr=False)  # the certificates that a client must trust
    credentials: str = field(repr=False)  # the content of a credentials file


def _ttl_of(ttl: Duration) -> int:
    milliseconds = milliseconds_of("ttl", ttl)
    if milliseconds == 0:  # To the C API, zero means that an API token never expires.
        raise ValueError("ttl must be longer than 0")
    return milliseconds


def create_token(store: Handle, name: str, roles: str | Iterable[str], ttl: Duration | None) -> NewToken:
    texts = strings_of("a role", roles)
    token = call_for("token", lib.ringkv_create_token, store, string_of("name", name), len(texts),
                     (ctypes.c_char_p * len(texts))(*texts), 0 if ttl is None else _ttl_of(ttl))
    return NewToken(name, text_of(lib.ringkv_token_text(token)), text_of(lib.ringkv_token_ca_pem(token)),
                    text_of(lib.ringkv_token_credentials(token)))


def revoke_token(store: Handle, name: str) -> int:
    unconfirmed = ctypes.c_size_t()
    call(lib.ringkv_revoke_token, store, string_of("name", name), ctypes.byref(unconfirmed))
    return unconfirmed.value


def create_join_token(store: Handle, ttl: Duration) -> str:
    token = call_for("token", lib.ringkv_create_join_token, store, _ttl_of(ttl))
    return text_of(lib.ringkv_token_text(token))
