"""The demos take too long to run here. This checks that the tests behind their claims still exist."""
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).parents[2]


class Demos(unittest.TestCase):
    def test_every_claim_names_tests_that_exist(self):
        calls = [call for demo in (ROOT / "tools/demos").iterdir()
                 for call in re.findall(r" suite (\S+\.py)(.*)", demo.read_text())]
        self.assertGreater(len(calls), 40)
        for file, arguments in calls:
            source = (ROOT / "tests" / file).read_text()
            for is_pattern, name in re.findall(r"(-k )?([\w.]+)", arguments):
                with self.subTest(file=file, name=name):
                    patterns = [rf"def (?=test_)\w*{name}"] if is_pattern else [
                        rf"(class|def) {part}\(" for part in name.split(".")]
                    self.assertEqual([pattern for pattern in patterns if not re.search(pattern, source)], [])


if __name__ == "__main__":
    unittest.main()
