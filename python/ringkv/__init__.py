"""ringkv, a Dynamo-style key-value store. `open_dict` returns a dict that any number of processes can share.

    with ringkv.open_dict("data") as db:
        db["ada"] = {"visits": 1}

`open` starts a peer in this process, and `connect` makes a client. Both return a Store, which has all calls.

    with ringkv.open("other", bootstrap=True, replicas=1) as db:
        db.put("greeting", b"hello")
        assert db.get("greeting").value == b"hello"

At import, the module loads the library that $RINGKV_LIBRARY names. If that is not set, it loads the library that pip
has installed with it, or else the system's libringkv.so.0.

A wrong argument raises TypeError or ValueError, and nothing is written. In the child of a fork, the calls of an
inherited store fail with FORBIDDEN, but a shared store is opened again.
Under gevent or eventlet, a feed or a wait_until call also ends when its greenlet
is killed or gets a Timeout.
"""
from ._atomic import Check, Delete, Get, Put, Update
from ._backups import Backup, Restore
from ._dict import Dict
from ._errors import Code, ConditionFailedError, Error, FailedError, Reason, SiblingsError, UnknownOutcomeError
from ._feeds import Feed
from ._library import library_version
from ._lock import Lock, LockLostError
from ._mirror import Mirror
from ._modify import DELETE, KEEP, Action
from ._opening import connect, open, open_dict
from ._operations import Operation
from ._results import Fault, GetResult, OperationResult, Receipt, ScanEntry, UpdateResult, Value, WatchResult
from ._sites import Site
from ._store import Store
from ._tokens import NewToken
from ._transact import Transaction

__version__ = library_version()

__all__ = ["DELETE", "KEEP", "Action", "Backup", "Check", "Code", "ConditionFailedError", "Delete", "Dict", "Error",
           "FailedError", "Fault", "Feed", "Get", "GetResult", "Lock", "LockLostError", "Mirror", "NewToken",
           "Operation", "OperationResult", "Put", "Reason", "Receipt", "Restore", "ScanEntry", "SiblingsError", "Site",
           "Store", "Transaction", "UnknownOutcomeError", "Update", "UpdateResult", "Value", "WatchResult", "connect",
           "open", "open_dict"]
