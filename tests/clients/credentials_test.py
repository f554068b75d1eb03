"""TypeScript and Go connect from a credentials file. The tests write each file themselves."""
import json
import pathlib
import tempfile
import unittest

from harness import HTTP_CLIENTS, Driver, TestCase
from processes import Cluster
from projects import ENVIRONMENT


class Credentials(TestCase):
    @staticmethod
    def new_cluster() -> Cluster:
        return Cluster(3, ("--partitions", "16"), spare=0, http=True, tls=True)

    def setUp(self) -> None:
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "shop.json")
        self.urls = [node.url for node in self.nodes]

    def text_with(self, **changes: object) -> str:
        """A field that is None is left out."""
        fields = {"nodes": [node.address for node in self.nodes], "ca": self.cluster.ca_file.read_text(),
                  "token": self.cluster.token, "http": self.urls, **changes}
        return json.dumps({name: value for name, value in fields.items() if value is not None})

    def assert_connects(self, **options: object) -> None:
        def run(client: str) -> None:
            with Driver(client) as db:
                db.connect([], credentials_file=str(self.file), **options)
                db("create_bucket", name=f"{client}-more", exist_ok=True, bucket=None)
                db("put", key=b"key", value=b"value")
                self.assertEqual(db.values(b"key"), [b"value"])
        self.at_once(run, HTTP_CLIENTS)

    def assert_refused(self, cause: str, name: str | None = None) -> None:
        def run(client: str) -> None:
            with Driver(client, environment={**ENVIRONMENT, "RINGKV_CREDENTIALS": str(self.file)}) as db:
                with self.assert_error("INVALID_ARGUMENT") as caught:
                    db.connect([], credentials_file=str(self.file) if name is None else name)
                self.assertRegex(caught.exception.fields["message"], cause)
                self.assertNotIn(self.cluster.token[:10], caught.exception.fields["message"])
        self.at_once(run, HTTP_CLIENTS)

    def test_the_file_is_enough_and_may_have_unknown_fields(self) -> None:
        self.file.write_text(self.text_with(later={"field": 1}))
        self.assert_connects()

    def test_the_file_may_come_from_powershell(self) -> None:
        for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
            self.file.write_text("\ufeff" + self.text_with() + "\r\n", encoding=encoding)
            self.assert_connects()

    def test_a_client_fails_over_between_the_urls_of_the_file(self) -> None:
        self.file.write_text(self.text_with())
        with self.frozen(self.nodes[0]):
            def run(client: str) -> None:
                with Driver(client) as db:
                    self.assertEqual(db.connect([], credentials_file=str(self.file)).values(b"absent"), [])
            self.at_once(run, HTTP_CLIENTS)

    def test_the_urls_of_the_caller_replace_those_of_the_file(self) -> None:
        for urls in (None, [self.urls[0] + "/wrong-path"]):
            self.file.write_text(self.text_with(http=urls))
            self.assert_connects(addresses=self.urls)

    def test_a_file_without_urls_names_both_remedies(self) -> None:
        for urls in (None, []):
            self.file.write_text(self.text_with(http=urls))
            self.assert_refused("shop.json: it has no HTTP addresses; pass them .* or create the file again")

    def test_a_bad_file_is_named_and_never_quoted(self) -> None:
        self.assert_refused("shop.json: .*no such file")
        token = self.cluster.token
        for text, cause in (("", "JSON"), (token, "JSON"), ("[]", "JSON"), (self.text_with()[:-1], "JSON"),
                            (self.text_with(ca=None), "`ca`"), (self.text_with(token=f"{token} x"), "`token`"),
                            (self.text_with(http=[token]), "`http`"), (self.text_with(http="x"), "`http`|JSON"),
                            (self.text_with(http=[self.urls[0].replace("https", "http")]), "`http`")):
            self.file.write_text(text)
            self.assert_refused(f"shop.json: .*({cause})")

    def test_neither_the_content_nor_the_environment_replaces_a_name(self) -> None:
        self.file.write_text(self.text_with())
        self.assert_refused("its content was given", name=self.text_with())
        self.assert_refused("needs the name", name="")


if __name__ == "__main__":
    unittest.main()
