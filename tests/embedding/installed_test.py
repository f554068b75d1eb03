"""What `cmake --install` leaves: the shared library, the CMake package and the pkg-config file."""
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

from processes import BIN, ROOT, WAIT_S
from projects import HERE, InScratchFolder, configure, output_of


def defined_symbols(*arguments):
    return {line.split(" ", 2)[2] for line in output_of("nm", "--defined-only", "--demangle", *arguments).splitlines()}


class Installed(InScratchFolder):
    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for component in ("library", "development", "static"):
            output_of("cmake", "--install", BIN.parent, "--prefix", folder / "first", "--component", component)
        cls.prefix = (folder / "first").rename(folder / "moved")  # An installation must work wherever it is put.
        cls.library = next(cls.prefix.rglob("libringkv.so"))

    def build(self, source, *options):
        shutil.copytree(source, self.scratch / "source", dirs_exist_ok=True)
        configure(self.scratch / "source", self.scratch / "build", f"-DCMAKE_PREFIX_PATH={self.prefix}", *options)
        output_of("cmake", "--build", self.scratch / "build")
        return self.scratch / "build"

    def test_the_shared_library_has_a_soname(self):
        self.assertRegex(output_of("objdump", "-p", self.library), r"SONAME +libringkv\.so\.0\n")

    def test_the_shared_library_exports_only_what_the_headers_declare(self):
        headers = [path.read_text() for path in (self.prefix / "include/ringkv").iterdir()]
        words = set(re.findall(r"\w+", re.sub(r"//.*", "", "\n".join(headers))))
        symbols = defined_symbols("--dynamic", "--without-symbol-versions", self.library)
        self.assertIn("ringkv::Db::open[abi:versioned](ringkv::Options const&)", symbols)
        for symbol in (symbol for symbol in symbols if not symbol.startswith("RINGKV_")):
            name = re.sub(r"^(vtable|typeinfo|typeinfo name) for |(\[abi:|[(<]).*", "", symbol)
            self.assertRegex(name, r"^ringkv(::|_)")
            self.assertLessEqual(set(re.findall(r"\w+", name)), words, symbol)

    def test_a_cpp_program_of_an_earlier_release_cannot_get_a_store(self):
        symbols = defined_symbols("--dynamic", self.library)
        for symbol in symbols:
            self.assertRegex(symbol, r"^(ringkv_\w+@@)?RINGKV_C$|(^|@@)RINGKV_CXX_[\d.]+$")
        # Releases up to 0.2 had no symbol versions, so their programs would bind to any version of these.
        for unversioned in ("ringkv::Db::open(", "ringkv::Client::connect("):
            self.assertFalse([symbol for symbol in symbols if symbol.startswith(unversioned)])

    def test_every_public_header_exports_its_declarations(self):
        for path in (self.prefix / "include/ringkv").iterdir():
            if path.name != "simulation.h":  # The simulator is only in a static library.
                self.assertIn("#pragma GCC visibility push(default)", path.read_text(), path.name)

    def test_the_examples_run(self):
        build = self.build(ROOT / "examples")
        for example in ("minimal", "shopping_cart", "c_example", "secure"):
            program = next(path for path in build.rglob(example) if path.is_file())
            output_of(program, self.scratch / example, timeout=120)

    def test_both_libraries_work_in_plugins_that_are_loaded_and_unloaded(self):
        build = self.build(HERE / "plugin")
        for library in ("ringkv", "shared"):
            plugin = build / f"libplugin_{library}.so"
            self.assertEqual(output_of(build / "plugin_host", self.scratch / library, plugin, plugin), "1\n2\n")

    def test_pkg_config_gives_the_flags_for_c(self):
        environment = {**os.environ, "PKG_CONFIG_PATH": str(self.library.parent / "pkgconfig"),
                       "LD_LIBRARY_PATH": str(self.library.parent)}
        flags = output_of("pkg-config", "--cflags", "--libs", "ringkv", env=environment).split()
        output_of("cc", *(ROOT / "examples/c").glob("*.c"), "-o", self.scratch / "program", *flags)
        output_of(self.scratch / "program", self.scratch / "data", env=environment, timeout=120)

    def test_scripts_run_in_a_program_that_has_another_lua(self):
        self.assertNotRegex(output_of("nm", "--dynamic", self.library), r" (private_)?lua")
        program = self.scratch / "other_lua"
        output_of("cc", "-rdynamic", f"-I{self.prefix}/include", HERE / "other_lua.c", self.library, "-o", program,
                  f"-Wl,-rpath,{self.library.parent}")
        with subprocess.Popen([program, self.scratch / "data"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as host:
            port = int(host.stdout.readline().rpartition(b":")[2])
            with socket.create_connection(("127.0.0.1", port), WAIT_S) as connection:
                connection.sendall(b"*4\r\n$4\r\nEVAL\r\n$10\r\nreturn 6*7\r\n$1\r\n1\r\n$1\r\nk\r\n")
                self.assertEqual(connection.makefile("rb").readline(), b":42\r\n")
        self.assertEqual(host.returncode, 0)

    def write_project(self, *lines):
        project = self.scratch / "project"
        project.mkdir()
        (project / "CMakeLists.txt").write_text("\n".join(["cmake_minimum_required(VERSION 4.4)", *lines]))
        return project

    def test_a_project_without_cxx_gets_the_shared_library(self):
        source = next((ROOT.resolve() / "examples/c").glob("*.c"))
        build = self.build(self.write_project(
            "project(program C)", "find_package(ringkv REQUIRED)", f'add_executable(program "{source}")',
            "target_link_libraries(program PRIVATE ringkv::ringkv)"))
        output_of(build / "program", self.scratch / "data", timeout=120)

    def test_a_project_may_ask_for_any_earlier_release_but_not_for_a_later_one(self):
        self.build(self.write_project(
            "project(program C)", "find_package(ringkv 99 QUIET)",
            "if(ringkv_FOUND)", '  message(FATAL_ERROR "found a later release")', "endif()",
            *(f"find_package(ringkv {version} REQUIRED)"
              for version in ("0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9"))))

    def test_the_package_is_found_through_a_link_to_its_library_folder(self):
        (self.scratch / "lib").symlink_to(self.prefix / "lib")
        build = self.build(self.write_project(
            "project(program C)", "find_package(ringkv REQUIRED)",
            "get_target_property(folder ringkv::shared INTERFACE_INCLUDE_DIRECTORIES)",
            'file(WRITE ${CMAKE_BINARY_DIR}/found.txt "${folder}")'), f"-DCMAKE_PREFIX_PATH={self.scratch}")
        self.assertEqual((build / "found.txt").read_text(), str(self.prefix.resolve() / "include"))

    def test_finding_ringkv_leaves_the_choice_of_protobuf_to_the_project(self):
        build = self.build(self.write_project(
            "project(program CXX)", "find_package(ringkv REQUIRED)", "find_package(Protobuf REQUIRED)",
            'file(WRITE ${CMAKE_BINARY_DIR}/found.txt "${Protobuf_USE_STATIC_LIBS}|${Protobuf_LIBRARY}")'))
        self.assertRegex((build / "found.txt").read_text(), r"^\|.*/libprotobuf\.so$")

    def test_a_missing_dependency_is_named_and_the_shared_library_needs_none(self):
        project = self.write_project("project(program CXX)", "find_package(ringkv REQUIRED ${WANTED})")
        without_rocksdb = ("-DCMAKE_DISABLE_FIND_PACKAGE_RocksDB=ON", "-DRINGKV_ROCKSDB_LIBRARY=OFF")
        with self.assertRaisesRegex(AssertionError, r"development files of: RocksDB 7\.8"):
            self.build(project, *without_rocksdb)
        self.build(project, *without_rocksdb, "-DWANTED=shared")


if __name__ == "__main__":
    unittest.main()
