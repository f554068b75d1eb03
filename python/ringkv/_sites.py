"""Lists the sites of a cluster."""
from __future__ import annotations

import ctypes
from collections.abc import Callable
from dataclasses import dataclass

from ._library import Handle, call_for, lib, text_of


@dataclass(frozen=True)
class Site:
    """One site, as the node that answered sees it."""

    __module__ = "ringkv"

    name: str
    state: str  # "serving", "degraded", "joining", "leaving", "unreachable" or "lost"
    is_own: bool  # The node that answered is in this site.
    replicas: int  # the site's copies of each key
    nodes: int
    nodes_up: int
    voters: int
    round_trip: float | None  # seconds to the site's nearest member; None for the own site, and if unknown
    lag: float | None  # seconds for which the site has lacked a write; None if unknown


def _seconds_of(accessor: Callable[..., int], sites: Handle, index: int) -> float | None:
    seconds = ctypes.c_double()
    return seconds.value if accessor(sites, index, ctypes.byref(seconds)) else None


def _site_of(sites: Handle, index: int) -> Site:
    return Site(name=text_of(lib.ringkv_sites_name(sites, index)),
                state=text_of(lib.ringkv_sites_state(sites, index)),
                is_own=bool(lib.ringkv_sites_is_own(sites, index)),
                replicas=lib.ringkv_sites_replicas(sites, index),
                nodes=lib.ringkv_sites_nodes(sites, index),
                nodes_up=lib.ringkv_sites_nodes_up(sites, index),
                voters=lib.ringkv_sites_voters(sites, index),
                round_trip=_seconds_of(lib.ringkv_sites_round_trip, sites, index),
                lag=_seconds_of(lib.ringkv_sites_lag, sites, index))


def list_sites(store: Handle) -> list[Site]:
    sites = call_for("sites", lib.ringkv_list_sites, store)
    return [_site_of(sites, index) for index in range(lib.ringkv_sites_count(sites))]
