"""ringkv as a part of another CMake project, by add_subdirectory and by FetchContent."""
import json
import re
import shutil
import unittest

from processes import LONG, ROOT
from projects import HERE, InScratchFolder, configure, output_of


class AddSubdirectory(InScratchFolder):
    """These tests only configure. They read what would be built."""

    def configure(self, *options):
        configure(HERE / "parent", self.scratch, f"-DRINGKV_FOLDER={ROOT.resolve()}",
                  "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options)
        return output_of("ninja", "-C", self.scratch, "-t", "commands", "all")

    def test_it_builds_only_the_library_that_is_linked(self):
        commands = self.configure()
        self.assertIn("libringkv.a", commands)
        for unwanted in ("libringkv.so", "-Werror", "ccache", "librocksdb.a", "libprotobuf.a"):
            self.assertNotIn(unwanted, commands)
        targets = output_of("ninja", "-C", self.scratch, "-t", "targets", "all")
        self.assertEqual(re.findall(r"kvnode|kvctl|simulation|\w+_test\b", targets), [])
        self.assertNotIn("file(INSTALL", (self.scratch / "ringkv/cmake_install.cmake").read_text())

    def test_it_keeps_the_parents_optimisation_and_has_no_planted_faults(self):
        self.assertNotIn("ringkv_units", self.configure())
        commands = self.configure("-DCMAKE_CXX_FLAGS=-Os", "-DRINGKV_BUILD_TOOLS=ON", "-DRINGKV_LARGE_UNITS=ON",
                                  "-DRINGKV_QUICK_BUILD=ON", "-DRINGKV_PLANTS=ON")
        self.assertIn("ringkv_units", commands)
        self.assertEqual(set(re.findall(r" (-O\S*|-DRINGKV_PLANTS)", commands)), {"-Os"})

    def test_build_shared_libs_chooses_the_shared_library(self):
        commands = self.configure("-DBUILD_SHARED_LIBS=ON")
        self.assertIn("libringkv.so", commands)
        self.assertNotIn("libringkv.a", commands)

    def test_a_project_without_cxx_gets_the_shared_library(self):
        source = next((ROOT.resolve() / "examples/c").glob("*.c"))
        (self.scratch / "CMakeLists.txt").write_text(f"""
            cmake_minimum_required(VERSION 4.4)
            project(program C)
            add_subdirectory("{ROOT.resolve()}" ringkv)
            add_executable(program "{source}")
            target_link_libraries(program PRIVATE ringkv::ringkv)""")
        configure(self.scratch, self.scratch / "build")
        link = output_of("ninja", "-C", self.scratch / "build", "-t", "commands", "program").splitlines()[-1]
        self.assertIn("libringkv.so", link)

    def test_lua_can_be_left_out(self):
        self.assertIn("ringkv_ports_with_lua", self.configure("-DBUILD_SHARED_LIBS=ON"))
        commands = self.configure("-DRINGKV_LUA=OFF")
        self.assertIn("ringkv_ports_without_lua", commands)
        self.assertNotRegex(commands, "with_lua|liblua|private_lua")

    def test_a_later_lua_is_refused(self):
        headers = self.scratch / "later/include"
        headers.mkdir(parents=True)
        for name in ("lua.h", "lauxlib.h", "lualib.h"):
            (headers / name).write_text("#define LUA_VERSION_NUM 504\n")
        with self.assertRaisesRegex(AssertionError, r"(?s)Lua\s+5\.1.*-DRINGKV_LUA=OFF"):
            self.configure(f"-DRINGKV_LUA_INCLUDE_DIR={headers}")
        self.assertNotIn("lua_include", self.configure(f"-DCMAKE_PREFIX_PATH={headers.parent}"))

    def test_no_setting_reaches_the_parent(self):
        self.configure()
        before, after = (set((self.scratch / name).read_text().splitlines()) for name in ("before.txt", "after.txt"))
        changed = {line.partition("=")[0] for line in before ^ after}
        # The cache has ringkv's own options, and the results that every find_package leaves there.
        allowed = re.compile(r"ringkv_\w+|RINGKV_\w+|\w+_(DIRS?|LIBRARIES|LIBRARY(_DEBUG|_RELEASE)?|EXECUTABLE)"
                             r"|CMAKE_HAVE_\w+"
                             r"|FIND_PACKAGE_MESSAGE_\w+|_+(OPENSSL|pkg_config)\w+|PKG_CONFIG_\w+|pkgcfg_\w+"
                             r"|prefix_result|BZIP2_NEED_PREFIX|ARGV0?|file|names?")
        self.assertEqual(sorted(name for name in changed if not allowed.fullmatch(name)), [])
        own = next(unit["command"] for unit in json.loads((self.scratch / "compile_commands.json").read_text())
                   if unit["file"].endswith("embedding.cc"))
        self.assertEqual(re.findall(r" -[WOfg]\S*", own), [])


@unittest.skipUnless(LONG, "for --long")
class GitUrl(InScratchFolder):
    def test_the_examples_and_plugins_run_when_built_with_clang(self):
        """Fetches the last commit, so uncommitted changes are not tested."""
        source, build = self.scratch / "parent", self.scratch / "build"
        shutil.copytree(HERE / "parent", source)
        commit = output_of("git", "-C", ROOT, "rev-parse", "HEAD").strip()
        configure(source, build, f"-DRINGKV_URL={ROOT.resolve().as_uri()}", f"-DRINGKV_TAG={commit}",
                  f"--toolchain={ROOT}/cmake/Clang.cmake", "-DCMAKE_C_COMPILER=clang-22",
                  "-DCMAKE_COMPILE_WARNING_AS_ERROR=ON")
        output_of("cmake", "--build", build)
        for example in ("minimal", "shopping_cart", "c_example", "secure"):
            program = next(path for path in (build / "examples").rglob(example) if path.is_file())
            output_of(program, self.scratch / example, timeout=120)
        plugins = [build / f"plugin/libplugin_{library}.so" for library in ("ringkv", "shared")]
        self.assertEqual(output_of(build / "plugin/plugin_host", self.scratch / "calls", *plugins), "1\n2\n")


if __name__ == "__main__":
    unittest.main()
