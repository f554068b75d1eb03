"""Each client creates, scans and drops indexes."""
import json
import unittest
from typing import Any

from harness import CLIENTS, HTTP_CLIENTS, CallError, Driver, TestCase, bytes_in, with_each
from processes import wait_until

BY_N = {"name": "by-n", "fields": ["kind", "n:number"]}
BY_FLAG = {"name": "by-flag", "fields": ["flag"]}
KIND = 'a "ß&=+%\0'
NUMBERS = [-2**63, -1, 0, 2.5, 10, 2**53, 2**53 + 1, 2**64 - 1]


def exact(number: float) -> Any:
    return {"integer": str(number)} if isinstance(number, int) else number


def keys_of(rows: list[Any]) -> list[int]:
    return [int(key) for key in bytes_in(row["key"] for row in rows)]


def rows_of(db: Driver, bucket: str, index: str, **options: Any) -> list[Any]:
    """Waits while the index is being built."""
    rows = []

    def is_built() -> bool:
        try:
            rows.extend(db("scan", bucket=bucket, index=index, **options))
        except CallError as error:
            if error.fields.get("reason") != "INDEX_BUILDING":
                raise
            return False
        return True

    wait_until(is_built, f"the index {index}")
    return rows


class Indexes(TestCase):
    def filled_bucket(self, db: Driver, name: str, indexes: list[Any]) -> str:
        """The key of each number is its position in NUMBERS."""
        bucket = f"{db.client}-{name}"
        db("create_bucket", name=bucket, conflict="consistent", indexes=indexes)
        values = [{"kind": KIND, "n": n, "flag": n > 0} for n in NUMBERS] + [{"kind": "other", "n": 1}]
        for key, value in enumerate(values):
            db("put", bucket=bucket, key=b"%d" % key, value=json.dumps(value).encode())
        return bucket

    def definitions(self, bucket: str) -> dict[str, list[str]]:
        return next(each for each in self.nodes[0].json("bucket", "list") if each["name"] == bucket).get("indexes", {})

    @with_each(CLIENTS)
    def test_values_and_bounds_keep_their_meaning(self, db: Driver) -> None:
        bucket = self.filled_bucket(db, "values", [BY_N, BY_FLAG])
        for options, keys in (({}, range(8)), ({"reverse": True, "page_size": 3}, range(7, -1, -1)),
                              ({"start_value": 0}, range(2, 8)), ({"until_value": 0}, range(2)),
                              ({"start_value": 2.5, "until_value": "10"}, [3]),
                              ({"start_value": exact(2**53 + 1), "until_value": exact(2**64 - 1)}, [6]),
                              *(({"equal": [KIND, exact(n)]}, [key]) for key, n in enumerate(NUMBERS))):
            self.assertEqual(keys_of(rows_of(db, bucket, "by-n", **{"equal": [KIND], **options})), list(keys), options)
        self.assertEqual(keys_of(rows_of(db, bucket, "by-n")), list(range(9)))
        self.assertCountEqual(keys_of(rows_of(db, bucket, "by-flag", equal=[False])), range(3))
        self.assertCountEqual(keys_of(rows_of(db, bucket, "by-flag", start_value=True)), range(3, 8))
        self.assertEqual(rows_of(db, bucket, "by-flag", equal=[""]), [])

    @with_each(CLIENTS)
    def test_a_row_has_a_cursor_a_revision_and_a_context(self, db: Driver) -> None:
        bucket = self.filled_bucket(db, "rows", [BY_N])
        for reverse in (False, True):
            query = {"equal": [KIND], "reverse": reverse}
            rows = rows_of(db, bucket, "by-n", keys_only=True, **query)
            for at, row in enumerate(rows):
                self.assertEqual(row["revision"], db("get", bucket=bucket, key=row["key"])["revision"])
                self.assertEqual(keys_of(rows_of(db, bucket, "by-n", after=row["cursor"], **query)),
                                 keys_of(rows[at + 1:]))
        if db.client in HTTP_CLIENTS:
            first = db("scan_part", bucket=bucket, index="by-n", limit=5)
            rest = db("scan_part", bucket=bucket, index="by-n", limit=5, after=first["cursor"])
            self.assertEqual((keys_of(first["entries"]), keys_of(rest["entries"])), ([0, 1, 2, 3, 4], [5, 6, 7, 8]))
            self.assertFalse(rest.get("cursor"))

        row, = rows_of(db, bucket, "by-n", equal=["other"])
        db("put", bucket=bucket, key=row["key"], value=b"{}", context=row["context"])
        with self.assert_error("CONDITION_FAILED"):
            db("put", bucket=bucket, key=row["key"], value=b"{}", if_revision=row["revision"])
        self.assertEqual(rows_of(db, bucket, "by-n", equal=["other"]), [])

    def test_indexes_are_added_and_dropped(self) -> None:
        for db in self.drivers():  # Another client's change would raise the epoch.
            with self.subTest(db.client):
                self.check_changes(db, self.filled_bucket(db, "changes", [BY_N]))

    def check_changes(self, db: Driver, bucket: str) -> None:
        create = {"name": bucket, "conflict": "consistent", "exist_ok": True}
        db("create_bucket", indexes=[BY_N, BY_FLAG], **create)
        self.assertEqual(len(rows_of(db, bucket, "by-flag")), 8)
        epoch = max(node.json("ring")["epoch"] for node in self.nodes)
        db("create_bucket", indexes=[BY_FLAG], **create)
        with self.assert_error("INVALID_ARGUMENT") as caught:
            db("create_bucket", indexes=[{"name": "by-n", "fields": ["n"]}], **create)
        self.assertIn("other fields", caught.exception.fields["message"])
        for wrong in ({"name": "by-n"}, {"name": "by-n", "fields": []}):
            with self.assert_error("INVALID_ARGUMENT"):
                db("create_bucket", indexes=[wrong], **create)
        with self.assert_error("INVALID_ARGUMENT") as caught:
            db("update_bucket", name=bucket, bucket=None, indexes=[{"name": "by-n", "fields": []}])
        self.assertIn("by-n", caught.exception.fields["message"])
        self.assertEqual(max(node.json("ring")["epoch"] for node in self.nodes), epoch)
        self.assertEqual(self.definitions(bucket), {"by-n": BY_N["fields"], "by-flag": ["flag"]})

        db("update_bucket", name=bucket, bucket=None,
           indexes=[{"name": "by-n"}, {"name": "by-kind", "fields": ["kind"]}])
        self.assertEqual(keys_of(rows_of(db, bucket, "by-kind", equal=["other"])), [8])
        self.assertEqual(self.definitions(bucket), {"by-kind": ["kind"], "by-flag": ["flag"]})
        with self.assert_error("INVALID_ARGUMENT", reason="NO_SUCH_INDEX"):
            db("scan", bucket=bucket, index="by-n")

    @with_each(CLIENTS)
    def test_a_scan_that_does_not_fit_its_index_is_refused(self, db: Driver) -> None:
        bucket = self.filled_bucket(db, "errors", [BY_N])
        for options, cause in (({"index": ""}, "name"), ({"equal": [KIND, "ten"]}, "'n'"), ({"prefix": b"1"}, "prefix"),
                               ({"equal": [KIND, 1, 2]}, "3 values"), ({"equal": [None]}, ""),
                               ({"after": "nonsense"}, "cursor")):
            with self.assert_error("INVALID_ARGUMENT") as caught:
                db("scan", bucket=bucket, **{"index": "by-n", **options})
            self.assertIn(cause, caught.exception.fields["message"])
        with self.assert_error("TOO_LARGE"):
            db("scan", bucket=bucket, index="by-n", equal=["x" * 1025])


if __name__ == "__main__":
    unittest.main()
