"""Tests tools/lib/lint.py on a small source tree that has the project's lint configuration."""
import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).parents[2]

CLEAN_CPP = "int half(int number) { return number / 2; }\n"
INTEGER_DIVISION = "inline double half(int number) { return 1.0 * (number / 2); }\n"
UNUSED_IMPORT = "import os\n"
UNTYPED_FUNCTION = "def half(number):\n    return number / 2\n"
UNQUOTED_VARIABLE = "#!/usr/bin/env bash\nls $1\n"

# Each entry names a linter, a file, and contents that only this linter rejects.
FAULTS = (("clang-tidy", "node/half.cc", INTEGER_DIVISION),
          ("clang-tidy", "node/half.h", INTEGER_DIVISION),
          ("clang-tidy", "tests/half_test.cc", INTEGER_DIVISION),
          ("flake8", "tools/half.py", UNUSED_IMPORT),
          ("flake8", "tests/half_test.py", UNUSED_IMPORT),
          ("mypy", "tools/half.py", UNTYPED_FUNCTION),
          ("mypy", "tools/half", "#!/usr/bin/env python3\n" + UNTYPED_FUNCTION),
          ("shellcheck", "tools/list.sh", UNQUOTED_VARIABLE),
          ("shellcheck", "tools/list", UNQUOTED_VARIABLE))


class Lint(unittest.TestCase):
    def setUp(self):
        self.tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in (".clang-format", ".clang-tidy", ".flake8", "mypy.ini", ".gitignore"):
            shutil.copy(ROOT / name, self.tree)
        self.exempt()
        self.cache_home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text):
        path = self.tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def exempt(self, *names):
        self.write(".ci/lint-exempt", "# A comment.\n" + "".join(f"{name}\n" for name in names))

    def assert_failing(self, *checks, mode="lint"):
        """Asserts that exactly these checks fail, and returns the output."""
        run = subprocess.run([sys.executable, ROOT / "tools/lib/lint.py", mode, "--root", self.tree],
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=500,
                             env={**os.environ, "XDG_CACHE_HOME": str(self.cache_home)})
        self.assertEqual(re.findall(r"^lint: (\S+) FAILED$", run.stdout, re.MULTILINE), list(checks), run.stdout)
        self.assertEqual(run.returncode, 1 if checks else 0, run.stdout)
        self.assertRegex(run.stdout, rf"\n\d+ passed, {len(checks)} failed\n$")
        return run.stdout

    def test_each_linter_rejects_a_fault_in_a_new_file_and_ignores_it_in_an_exempt_file(self):
        for linter, name, text in FAULTS:
            with self.subTest(linter=linter, file=name):
                self.write(name, text)
                self.exempt()
                self.assertIn(f"{name}:", self.assert_failing(linter))
                self.exempt(name)
                self.assert_failing()
            (self.tree / name).unlink()

    def test_eslint_rejects_markup_from_strings_in_the_console_and_faults_in_test_scripts(self):
        self.write("console/show.js", "document.body.innerHTML = location.hash;\n")
        self.write("tests/driver.cjs", "const unused = 1;\n")
        output = self.assert_failing("eslint")
        self.assertIn("no-restricted-properties", output)
        self.assertIn("no-unused-vars", output)

    def test_tsc_checks_the_consoles_types_strictly(self):
        self.write("console/tsconfig.json", (ROOT / "console/tsconfig.json").read_text())
        self.write("console/size.js", "/** @param {string?} text */\nexport const size = (text) => text.length;\n")
        self.assertIn("possibly 'null'", self.assert_failing("tsc"))

    def test_go_files_are_checked_for_format_and_faults(self):
        self.write("tools/half.go", "package half\n\nfunc half(n int) int { return n/2 }\n")
        self.assertIn("tools/half.go", self.assert_failing("gofmt"))
        self.write("tools/half.go", "package half\n\nfunc half(n int) { n = n }\n")
        self.assertIn("self-assignment", self.assert_failing("go-vet"))

    def test_a_go_module_is_checked_and_can_be_imported(self):
        self.write("clients/go/go.mod", "module example.com/half\n\ngo 1.19\n")
        self.write("clients/go/half.go", "package half\n\nfunc Half(n int) {}\n")
        self.write("tests/driver.go", 'package main\n\nimport "example.com/half"\n\nfunc main() { half.Half(2) }\n')
        self.assert_failing()
        self.write("clients/go/half.go", "package half\n\nfunc Half(n int) { n = n }\n")
        self.assertIn("self-assignment", self.assert_failing("go-vet"))

    def test_eslint_knows_the_types_in_typescript(self):
        self.write("clients/tsconfig.json", '{"compilerOptions": {"lib": ["es2022"], "strict": true, "noEmit": true}}')
        self.write("clients/forget.ts", "Promise.resolve();\n")
        self.assertIn("no-floating-promises", self.assert_failing("eslint"))

    def test_a_leak_outside_std_any_is_reported(self):
        self.write("node/leak.cc", "int leak() {\n  int* number = new int(1);\n  return *number;\n}\n")
        self.assert_failing()
        self.assertIn("NewDeleteLeaks", self.assert_failing("clang-tidy", mode="tidy"))

    def test_only_tidy_has_the_slow_checks_in_sources_and_tests(self):
        for name in ("node/a.cc", "tests/a_test.cc"):
            self.write(name, "int __reserved = 0;\n")
        self.assert_failing()
        self.assertEqual(self.assert_failing("clang-tidy", mode="tidy").count("[bugprone-reserved-identifier"), 2)

    def test_clang_format_checks_exempt_files_too(self):
        self.write("node/half.cc", CLEAN_CPP.replace(" / ", "/"))
        self.exempt("node/half.cc")
        self.assert_failing("clang-format")
        self.assert_failing("clang-format", mode="format")

    def test_tidy_checks_exempt_files_too(self):
        self.write("node/half.cc", INTEGER_DIVISION)
        self.exempt("node/half.cc")
        self.assert_failing("clang-tidy", mode="tidy")

    def test_python_tests_need_no_type_annotations(self):
        self.write("tests/half_test.py", UNTYPED_FUNCTION)
        self.assert_failing()

    def test_a_new_file_with_the_name_of_an_exempt_file_is_checked(self):
        self.write("tools/list", UNQUOTED_VARIABLE)
        self.write("tests/tools/list", UNQUOTED_VARIABLE)
        self.exempt("tools/list")
        self.assert_failing("shellcheck")

    def test_an_exempt_path_must_exist(self):
        self.exempt("node/moved.cc")
        self.assertIn("node/moved.cc", self.assert_failing("exempt-list"))

    def test_a_git_checkout_includes_untracked_files_and_excludes_ignored_files(self):
        subprocess.run(["git", "init", "--quiet", self.tree], check=True)
        self.write("build/list", UNQUOTED_VARIABLE)
        self.assert_failing()
        self.write("tools/list", UNQUOTED_VARIABLE)
        self.assert_failing("shellcheck")

    def test_findings_in_an_exempt_header_are_not_reported_through_a_new_file(self):
        # The second finding lies in the header, and has a note in the new file.
        self.write("node/old.h", INTEGER_DIVISION + "namespace old {\nstruct Ring;\n}\n")
        self.write("node/new.cc", '#include "node/old.h"\n\nstruct Ring {};\n')
        self.exempt("node/old.h")
        self.assert_failing()
        self.exempt()
        self.assertRegex(self.assert_failing("clang-tidy"), r"(?s)forward-declaration-namespace.*new.cc:\S+ note")

    def test_sources_that_are_checked_together_keep_their_findings(self):
        self.write("node/a.cc", INTEGER_DIVISION)
        self.write("node/b.cc", INTEGER_DIVISION.replace("half", "b"))
        findings = self.assert_failing("clang-tidy")
        self.assertRegex(findings, r"node/a.cc:.*bugprone-integer-division")
        self.assertRegex(findings, r"node/b.cc:.*bugprone-integer-division")

    def test_sources_whose_local_names_clash_are_checked_alone(self):
        for name in "ab":
            self.write(f"node/{name}.cc", f"static int one() {{ return 1; }}\nint {name}() {{ return one(); }}\n")
        self.assert_failing()

    def test_the_rest_of_a_group_is_checked_when_a_source_leaves_it(self):
        for name in "ab":
            self.write(f"node/{name}.cc", f"static int one() {{ return 1; }}\nint {name}() {{ return one(); }}\n")
        self.write("node/c.cc", INTEGER_DIVISION)
        self.assertRegex(self.assert_failing("clang-tidy"), r"node/c.cc:.*bugprone-integer-division")

    def test_tidy_demands_that_a_header_compiles_alone(self):
        self.write("node/a.cc", "using Number = int;\n")
        self.write("node/new.h", "#pragma once\n\nNumber one();\n")
        self.assertIn("unknown type name 'Number'", self.assert_failing("clang-tidy", mode="tidy"))

    def test_a_header_is_checked_with_its_folder_and_tidy_adds_the_checks_of_a_main_file(self):
        self.write("node/a.cc", CLEAN_CPP.replace("half", "a"))
        self.write("node/new.h", INTEGER_DIVISION +
                   "inline int crash() {\n  int* place = nullptr;\n  return *place;\n}\n")
        self.assertRegex(self.assert_failing("clang-tidy"), "node/new.h:.*bugprone-integer-division")
        findings = self.assert_failing("clang-tidy", mode="tidy")
        for check in ("bugprone-integer-division", "NullDereference"):
            self.assertEqual(len(re.findall(rf"node/new.h:.*{check}", findings)), 1, findings)

    def test_a_header_is_checked_through_its_own_source(self):
        self.write("node/new.h", INTEGER_DIVISION)
        self.write("node/new.cc", '#include "node/new.h"\n')
        self.assertIn("1 of 1 files", self.assert_failing("clang-tidy"))

    def test_a_clean_result_is_kept_until_the_file_a_header_or_the_configuration_changes(self):
        source = '#include "node/old.h"\n\ndouble half(Number number) { return 1.0 * (number / 2); }\n'
        settings = (self.tree / ".clang-tidy").read_text()
        clean = {"node/old.h": "using Number = double;\n", "node/new.cc": source, ".clang-tidy": settings}
        faulty = {"node/old.h": "using Number = int;\n", "node/new.cc": source.replace("(Number", "(int"),
                  ".clang-tidy": settings.replace("bugprone-*,", "bugprone-*,modernize-use-trailing-return-type,")}
        for name, text in clean.items():
            self.write(name, text)
        self.exempt("node/old.h")
        self.assertIn("1 of 1 files", self.assert_failing())
        for name, text in faulty.items():
            with self.subTest(changed=name):
                self.assertIn("0 of 1 files", self.assert_failing())
                self.write(name, text)
                self.assert_failing("clang-tidy")
                self.assert_failing("clang-tidy")  # A failure is never cached.
            self.write(name, clean[name])

    def write_source_with_header(self, number_type):
        self.write("node/number.h", f"using Number = {number_type};\n")
        self.write("node/half.cc", '#include "node/number.h"\n\nNumber half(Number number) { return number / 2; }\n')

    def test_clean_results_of_two_branches_serve_a_clone_at_another_path(self):
        for number_type in ("int", "long"):
            self.write_source_with_header(number_type)
            self.assertIn("2 of 2 files", self.assert_failing())
        clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "clone")
        self.tree = shutil.copytree(self.tree, clone, ignore=shutil.ignore_patterns("build"))
        for number_type in ("int", "long"):
            self.write_source_with_header(number_type)
            self.assertIn("0 of 2 files", self.assert_failing())

    def test_a_result_that_was_clean_by_an_exemption_ends_with_it(self):
        self.write("node/old.h", INTEGER_DIVISION)
        self.write("node/new.cc", '#include "node/old.h"\n')
        self.exempt("node/old.h")
        self.assert_failing()
        self.assert_failing("clang-tidy", mode="tidy")

    def test_runs_at_the_same_time_share_the_cache(self):
        self.write_source_with_header("int")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda _: self.assert_failing(), range(3)))
        self.assertIn("0 of 2 files", self.assert_failing())

    def test_a_cache_that_cannot_be_written_only_costs_time(self):
        (self.cache_home / "ringkv").write_text("a file, where the folder should be")
        self.write_source_with_header("int")
        self.assertIn("the results were not cached", self.assert_failing())
        self.write("node/half.cc", INTEGER_DIVISION)
        self.assert_failing("clang-tidy")


if __name__ == "__main__":
    unittest.main()
