"""Tests cmake/Jobs.cmake, which chooses the number of compilers, with made-up files of the kernel."""
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def output(free_mib, files=None, large="ON", level="", sanitize=""):
    """Returns what CMake prints on a machine with eight cores."""
    with tempfile.TemporaryDirectory() as root:
        files = {"proc/meminfo": f"MemFree: 1 kB\nMemAvailable:  {free_mib << 10} kB", **(files or {})}
        for name, text in files.items():
            path = pathlib.Path(root, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{text}\n")
        return subprocess.check_output(
            ["cmake", f"-DRINGKV_SYSTEM_ROOT={root}", f"-DRINGKV_LARGE_UNITS={large}",
             f"-DRINGKV_SANITIZE={sanitize}", "-P", ROOT / "cmake/Jobs.cmake"],
            env={**os.environ, "OMP_NUM_THREADS": "8", "CMAKE_BUILD_PARALLEL_LEVEL": level}, text=True,
            stderr=subprocess.STDOUT)


def jobs(*arguments, **options):
    return int(re.search(r"Compilers at once: (\d+)", output(*arguments, **options))[1])


def group(line, folder, files):
    return {"proc/self/cgroup": line, **{f"sys/fs/cgroup/{folder}/memory.{name}": text for name, text in files.items()}}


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

    def test_the_memory_that_a_group_uses_is_not_free(self):
        for used, expected in ((1 << 30, 2), (5 << 30, 1), (9 << 30, 1)):
            for files in (group("0::/a/b", "a", {"max": 8 << 30, "high": "max", "current": used}),
                          group("4:memory:/a", "memory/a", {"limit_in_bytes": 8 << 30, "usage_in_bytes": used})):
                with self.subTest(files):
                    self.assertEqual(jobs(100_000, files), expected)

    def test_cached_files_are_free(self):
        cached = f"inactive_file {3 << 30}\nactive_file {3 << 30}"
        totals = f"inactive_file 0\nactive_file 0\ntotal_inactive_file {3 << 30}\ntotal_active_file {3 << 30}"
        for files in (group("0::/", "", {"max": 8 << 30, "current": 7 << 30, "stat": cached}),
                      group("4:memory:/", "memory", {"limit_in_bytes": 8 << 30, "usage_in_bytes": 7 << 30,
                                                     "stat": totals})):
            with self.subTest(files):
                self.assertIn("7168 MiB of free memory", output(100_000, files))

    def test_the_limit_at_which_a_group_is_throttled_counts(self):
        self.assertEqual(jobs(100_000, group("0::/", "", {"max": "max", "high": 4 << 30})), 1)

    def test_each_compiler_has_room_for_the_peak_of_gcc_14(self):
        self.assertEqual(jobs(2 * 3149 - 1), 1)

    def test_it_warns_if_even_one_compiler_does_not_fit(self):
        self.assertIn("Only 1024 MiB of memory are free", output(100_000, group("0::/", "", {"max": 1 << 30})))
        self.assertNotIn("Warning", output(3700))

    def test_the_user_can_choose_another_number(self):
        self.assertEqual(jobs(500, level="3"), 3)


if __name__ == "__main__":
    unittest.main()
