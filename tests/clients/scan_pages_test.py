"""The sizes of the pages that the HTTP clients ask for."""
import re
import unittest

from harness import HTTP_CLIENTS, Driver, with_each
from repetition_test import ProxyTestCase


def limit_of(request: bytes) -> int:
    """A request without a limit gets the HTTP port's default."""
    limit = re.search(rb"[?&]limit=(\d+)", request)
    return int(limit[1]) if limit else 1000


class ScanPages(ProxyTestCase):
    @with_each(HTTP_CLIENTS)
    def test_the_first_page_is_small_unless_the_caller_gives_a_size(self, direct: Driver) -> None:
        prefix = b"pages/"
        direct("put_many", items=[{"key": prefix + b"%d" % n, "value": b""} for n in range(250)])
        with self.proxied(direct.client) as (proxy, db):
            for options, expected in (({}, [100, 1000]), ({"page_size": 200}, [200, 200])):
                proxy.plan()
                self.assertEqual(len(db("scan", prefix=prefix, **options)), 250)
                self.assertEqual([limit_of(request) for request in proxy.reads], expected)


if __name__ == "__main__":
    unittest.main()
