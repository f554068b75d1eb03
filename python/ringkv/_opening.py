"""The ways to get a Store, or a Dict with a store of its own."""
from __future__ import annotations

import functools
import os
from collections.abc import Callable, Iterable
from typing import Any

from ._arguments import Durability, Duration, Path, Placer, addresses_of, options_of, without_nul
from ._dict import Dict
from ._errors import FailedError, Reason
from ._interruptible import interruptible
from ._library import Handle, call_for, lib
from ._lifetime import Lifetime, opening
from ._log import LogForwarder
from ._peer_options import PeerOption
from ._store import Store


def _open_peer(directory: bytes, options: Handle, name: str, wants_log: bool,
               audit: Callable[[str], object] | None) -> Lifetime:
    log = LogForwarder(options, name, log=wants_log, audit=audit) if wants_log or audit is not None else None
    try:
        with opening(options):
            return Lifetime(call_for("store", lib.ringkv_open, directory, options), log)
    except BaseException:
        if log:
            log.stop()
            log.wait_until_stopped()
        raise


def open(directory: str | bytes | os.PathLike[str] | os.PathLike[bytes] = "", *,
         shared: bool = False,
         in_memory: bool = False,
         bootstrap: bool = False,
         join: str | Iterable[str] = (),
         name: str | None = None,
         rack: str | None = None,
         site: str | None = None,
         host: str | None = None,
         weight: float | None = None,
         keep_labels: bool = False,
         replicas: int | None = None,
         partitions: int | None = None,
         placer: Placer | None = None,
         peer_address: str | None = None,
         client_address: str | None = None,
         advertised_peer_address: str | None = None,
         advertised_client_address: str | None = None,
         http_address: str | None = None,
         http_hosts: str | Iterable[str] = (),
         resp_address: str | None = None,
         advertised_resp_address: str | None = None,
         resp_cross_key: bool = False,
         resp_strict_select: bool = True,
         join_timeout: Duration | None = None,
         plan_only: bool = False,
         bootstrap_expect: int | None = None,
         bootstrap_timeout: Duration | None = None,
         bootstrap_wait: Duration | None = None,
         durability: Durability | None = None,
         inline_writes: bool = False,
         memory_bytes: int | None = None,
         disk_reserve_bytes: int | None = None,
         wait_for_disk_space: bool = False,
         hint_budget_bytes: int | None = None,
         round_interval: Duration | None = None,
         scrub_interval: Duration | None = None,
         drop_grace: Duration | None = None,
         auto_remove_after: Duration | None = None,
         queue_delay: Duration | None = None,
         slow_after: Duration | None = None,
         http_idle_timeout: Duration | None = None,
         tls: bool = False,
         join_token: str | None = None,
         cluster_secret_file: Path | None = None,
         tls_san: str | Iterable[str] = (),
         tls_lifetime: Duration | None = None,
         tls_cert: Path | None = None,
         tls_key: Path | None = None,
         tls_ca: Path | None = None,
         tls_domain: str | None = None,
         require_tls: bool = False,
         insecure_network: bool = False,
         audit_file: Path | None = None,
         audit_data: bool = False,
         audit: Callable[[str], object] | None = None,
         log: bool = True) -> Store:
    """Starts a peer in this process, and waits until it serves.

    At its first start, a peer founds a cluster (`bootstrap`) or joins one through the peer addresses in `join`. It
    listens for other peers at `peer_address` and for clients at `client_address`. Both are HOST:PORT, and port 0 picks
    a free one. With `http_address`, it also serves the REST API, metrics and the console. With `resp_address`, it
    serves Redis clients. With `log`, its messages go to the logger "ringkv". `http_hosts` lists further host names
    that the HTTP port answers to.

    With `shared`, several processes can open the directory at once (docs/embedded-stores.md).
    A new directory then becomes a lone store, unless the options ask for a cluster.

    With `in_memory` and no directory, the store is new and alone, and touches no file. Use that in tests.

    `site` names the peer's data centre, and `host` the machine that it shares with other peers (docs/sites.md).

    With `tls` and `bootstrap`, the new cluster requires TLS and tokens. Other peers then need a `join_token`. Or give
    all peers the same `cluster_secret_file`, which `kvctl secret create` writes. `audit` is called with each line of
    the audit log, on a thread of its own.

    Unless the cluster requires TLS, an address other than loopback needs `insecure_network`. So does any port of a peer
    with `tls`.

    The other options are the fields of the same names in ringkv/options.h, and None keeps their defaults.
    """
    given = dict(locals())
    if audit is not None and not callable(audit):
        raise TypeError(f"audit must be a function, not {type(audit).__name__}")
    return Store(_start(without_nul("the directory", os.fsencode(directory)), given))


def _start(path: bytes, given: dict[str, Any]) -> Lifetime:
    """`given` has the arguments of `open`."""
    options = Handle.create("options")
    for option in _PEER_OPTIONS:
        option.set(options, given)
    name = given["name"] or os.fsdecode(path) or "memory"
    try:
        lifetime = interruptible(lambda: _open_peer(path, options, name, given["log"], given["audit"]))
    finally:
        lib.ringkv_options_cancel(options)  # After Ctrl-C, the peer must not go on waiting in the background.
    if given["shared"]:
        lifetime.reopen = functools.partial(_start, os.path.realpath(path), given)
    return lifetime


_PEER_OPTIONS = [PeerOption(keyword, annotation) for keyword, annotation in open.__annotations__.items()
                 if keyword not in ("directory", "audit", "log", "return")]


def connect(nodes: str | Iterable[str] = (), *, connect_timeout: Duration | None = None, connections: int | None = None,
            requests_max: int | None = None, pipeline_depth: int | None = None, route: bool = True,
            credentials_file: Path | None = None, ca_pem: str | None = None, token: str | None = None,
            data_directory: Path | None = None, site: str | None = None) -> Store:
    """Connects to a cluster through the first of `nodes` that answers. Each is the HOST:PORT of a client port.

    For a cluster with TLS, give a `credentials_file`, or `ca_pem` and `token`, or the `data_directory` of a node on
    this machine. The file and the directory name nodes themselves.

    `site` names the client's site, which serves its local requests. The default is the site of the first node that
    answers.

    The client sends each request to an owner of its key. With route=False it talks only to `nodes`. The other options
    are the fields of the same names in ringkv/client.h, and None keeps their defaults.
    """
    options = options_of("client_options", connect_timeout=connect_timeout, connections=connections,
                         requests_max=requests_max, pipeline_depth=pipeline_depth, route=route, site=site,
                         credentials_file=credentials_file, ca_pem=ca_pem, token=token, data_directory=data_directory)
    for address in addresses_of("nodes", nodes):
        lib.ringkv_client_options_add_node(options, address)
    return Store(Lifetime(call_for("store", lib.ringkv_connect, options)))


def open_dict(directory: Path = "", *, bucket: str = "dict", timeout: Duration | None = None, **options: Any) -> Dict:
    """Opens a store that any number of processes can share, and returns one of its buckets as a Dict.

    It creates the store and the consistent bucket if they are missing. `timeout` limits each call, and is 5 seconds by
    default. All other options are those of `ringkv.open`.
    """
    options.setdefault("shared", not options.get("in_memory"))
    is_lone = not any(options.get(name) for name in ("bootstrap", "bootstrap_expect", "join", "peer_address"))
    if is_lone and not options["shared"] and not os.path.exists(os.path.join(os.fsdecode(directory), "IDENTITY")):
        options = {"replicas": 1, **options, "bootstrap": True}  # A shared store does this by itself.
    store = open(directory, **options)
    try:
        try:
            return Dict(store, bucket, timeout=timeout, owns_store=True)
        except FailedError as error:
            if error.reason is not Reason.NO_SUCH_BUCKET:
                raise
        store.create_bucket(bucket, conflict="consistent", exist_ok=True)
        return Dict(store, bucket, timeout=timeout, owns_store=True)
    except BaseException:
        store.close()
        raise
