"""ringkv, a Dynamo-style key-value store. `open` starts a peer in this process, and `connect` makes a client.

    with ringkv.open("data", bootstrap=True, replicas=1) as db:
        db.put("greeting", b"hello")
        assert db.get("greeting").values == [b"hello"]
"""
from ._errors import Code, ConditionFailedError, Error, FailedError, UnknownOutcomeError
from ._feeds import Feed
from ._library import library_version
from ._lock import Lock, LockLostError
from ._modify import DELETE, KEEP, Action
from ._opening import connect, open
from ._operations import Operation
from ._results import Fault, GetResult, OperationResult, Receipt, ScanEntry, UpdateResult, Value, WatchResult
from ._sites import Site
from ._store import Store
from ._tokens import NewToken

__version__ = library_version()

__all__ = ["DELETE", "KEEP", "Action", "Code", "ConditionFailedError", "Error", "FailedError", "Fault", "Feed",
           "GetResult", "Lock", "LockLostError", "NewToken", "Operation", "OperationResult", "Receipt", "ScanEntry",
           "Site", "Store", "UnknownOutcomeError", "UpdateResult", "Value", "WatchResult", "connect", "open"]
