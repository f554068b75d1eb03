"""The part of `pip install .` that pyproject.toml cannot express: it puts libringkv into the wheel.

CMake builds the library, unless $RINGKV_LIBRARY names a ready-made one. All output goes to build/python/.
"""
import os
import re
import shutil
import subprocess
from pathlib import Path

from setuptools import Distribution, setup
from setuptools.command.build_py import build_py

try:
    from setuptools.command.bdist_wheel import bdist_wheel
except ImportError:  # before setuptools 70.1
    from wheel.bdist_wheel import bdist_wheel

SONAME = "libringkv.so.0"
ROOT = Path(__file__).resolve().parent
BUILD = Path("build/python")


def project_version() -> str:
    versions: list[str] = re.findall(r"^project\(ringkv VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(), re.M)
    return versions[0]


def build_library() -> Path:
    if not shutil.which("cmake"):
        raise SystemExit("ringkv needs CMake and a C++ compiler. `tools/install-packages` installs or lists them.")
    folder = ROOT / BUILD / "cmake"
    generator = "Ninja" if shutil.which("ninja") and not (folder / "Makefile").exists() else "Unix Makefiles"
    subprocess.run(["cmake", "--preset", "dist", "-B", str(folder), "-G", generator, "-DRINGKV_BUILD_TOOLS=OFF",
                    "-DRINGKV_BUILD_TESTS=OFF"], cwd=ROOT, check=True)
    jobs, = re.findall(r"^RINGKV_JOBS:\w+=(\d+)", (folder / "CMakeCache.txt").read_text(), re.M)
    subprocess.run(["cmake", "--build", str(folder), "--target", "ringkv_shared", "--parallel", jobs], check=True)
    return folder / "lib" / SONAME


def library() -> Path:
    given = os.environ.get("RINGKV_LIBRARY")
    if given and not Path(given).is_file():
        raise SystemExit(f"RINGKV_LIBRARY is {given}, which is not a file. Unset it to build the library from source.")
    return Path(given) if given else build_library()


class BuildWithLibrary(build_py):
    def run(self) -> None:
        # An editable installation imports the package from the checkout.
        package = (ROOT / "python" if self.editable_mode else Path(self.build_lib)) / "ringkv"
        if not self.editable_mode:
            shutil.rmtree(package, ignore_errors=True)  # It may hold modules of an earlier build.
        super().run()
        shutil.copyfile(library(), package / f"{SONAME}.new")
        (package / f"{SONAME}.new").replace(package / SONAME)  # A running program may have loaded the old file.


class PlatformDistribution(Distribution):
    def has_ext_modules(self) -> bool:
        return True


class WheelForAnyPython(bdist_wheel):
    """The library depends on the platform, but ctypes makes it independent of Python's version."""

    def get_tag(self) -> tuple[str, str, str]:
        return "py3", "none", super().get_tag()[2]


BUILD.mkdir(parents=True, exist_ok=True)
setup(version=project_version(), distclass=PlatformDistribution,
      cmdclass={"build_py": BuildWithLibrary, "bdist_wheel": WheelForAnyPython},
      options={"build": {"build_base": str(BUILD)}, "egg_info": {"egg_base": str(BUILD)}})
