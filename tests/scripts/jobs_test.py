"""Tests cmake/Jobs.cmake, which chooses the number of compilers, with made-up files of the kernel."""
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def jobs(free_mib, files=None, large="ON", level="", sanitize=""):
    """Returns the number of compilers on a machine with eight cores."""
    with tempfile.TemporaryDirectory() as root:
        files = {"proc/meminfo": f"MemFree: 1 kB\nMemAvailable:  {free_mib << 10} kB", **(files or {})}
        for name, text in files.items():
            path = pathlib.Path(root, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{text}\n")
        said = subprocess.check_output(
            ["cmake", f"-DRINGKV_SYSTEM_ROOT={root}", f"-DRINGKV_LARGE_UNITS={large}",
             f"-DRINGKV_SANITIZE={sanitize}", "-P", ROOT / "cmake/Jobs.cmake"],
            env={**os.environ, "OMP_NUM_THREADS": "8", "CMAKE_BUILD_PARALLEL_LEVEL": level}, text=True)
    return int(re.search(r"Compilers at once: (\d+)", said)[1])


class Jobs(unittest.TestCase):
    def test_the_free_memory_and_the_cores_limit_them(self):
        self.assertEqual([jobs(free) for free in (500, 3700, 7400, 100_000)], [1, 1, 2, 8])
        self.assertEqual(jobs(3700, large="OFF"), 2)
        self.assertEqual(jobs(13_000, sanitize="address"), 2)

    def test_the_limit_of_a_control_group_counts(self):
        for line, file, unlimited in (("0::/", "memory.max", "max"), ("0::/a/b", "a/memory.max", "max"),
                                      ("4:memory:/a", "memory/a/memory.limit_in_bytes", (1 << 63) - 4096)):
            with self.subTest(line):
                self.assertEqual([jobs(100_000, {"proc/self/cgroup": line, f"sys/fs/cgroup/{file}": limit})
                                  for limit in (4 << 30, unlimited)], [1, 8])

    def test_the_user_can_choose_another_number(self):
        self.assertEqual(jobs(500, level="3"), 3)


if __name__ == "__main__":
    unittest.main()
