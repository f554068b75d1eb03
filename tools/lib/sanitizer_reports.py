"""Collects the reports of the sanitizers from all processes of a test run.

Most tests kill their nodes and delete the logs, and many tolerate a node that dies. A report on a node's standard
error would therefore go unnoticed.
"""
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

SUPPRESSIONS = Path(__file__).resolve().parents[2] / "tests/tsan.supp"
OPTIONS = {
    # Some tests preload a library that makes the disk or the clock fail.
    "ASAN_OPTIONS": "detect_leaks=1:verify_asan_link_order=0",
    # With GCC, only the summary of such a report reaches the file.
    "UBSAN_OPTIONS": "print_summary=1",
    # kvctl does not join its threads when a signal ends it.
    "TSAN_OPTIONS": f"ignore_noninstrumented_modules=1:report_thread_leaks=0:suppressions='{SUPPRESSIONS}'",
}
# The files also get remarks that name no fault.
FAULT = re.compile(r"(?:ERROR|WARNING|SUMMARY): \w+Sanitizer")
SHOWN_CHARACTERS_MAX = 10_000  # of one file


class SanitizerReports:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def collect(self) -> None:
        """Empties the folder, and makes each later child process write its reports into a file there."""
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir()
        for variable, options in OPTIONS.items():
            os.environ[variable] = (f"{options}:{os.environ.get(variable, '')}"
                                    f":log_path='{self.folder}/report':log_exe_name=1")

    def found(self) -> Iterator[tuple[Path, str]]:
        """Yields each file that reports a fault, with the beginning of its text."""
        for path in sorted(self.folder.iterdir()):
            text = path.read_text(errors="replace")
            if FAULT.search(text):
                yield path, text[:SHOWN_CHARACTERS_MAX]
