"""Type-checks and runs typescript_test.mjs against the installed package."""
import unittest

import harness
from projects import CLIENTS, ROOT, output_of, program_in


@unittest.skipUnless("typescript" in CLIENTS, "RINGKV_CLIENTS leaves it out")
class TypeScript(harness.TestCase):
    def test_what_the_driver_cannot_express(self):
        output_of(*program_in("typescript", ".", "typescript_test"), RINGKV_URL=self.nodes[0].url)

    def test_the_declarations_pass_a_strict_check(self):
        _, file = program_in("typescript", ".", "typescript_test")
        tools = ROOT / "build/javascript/node_modules"
        output_of(tools / ".bin/tsc", "--noEmit", "--strict", "--allowJs", "--checkJs", "--module", "nodenext",
                  "--lib", "es2022", "--typeRoots", tools / "@types", "--types", "node", file, cwd=file.parent)


if __name__ == "__main__":
    unittest.main()
