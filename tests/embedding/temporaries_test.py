"""GCC 12 destroys a temporary struct in a co_await expression twice. Such a call must work, or not compile."""
import subprocess
import unittest

from processes import BIN, ROOT
from projects import InScratchFolder, output_of

PROGRAM = """
#include <ringkv/asio.h>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>

boost::asio::awaitable<void> call(ringkv::AsioStore store) {
  const std::string text = "v";
  (void)co_await store.put("k", "v", {.bucket = "b"});
  (void)co_await store.get("k", ringkv::GetOptions{.bucket = "b"});
  (void)co_await store.modify("k", [text](const auto&) { return text; });
  (void)co_await store.atomic(std::vector(1, ringkv::AtomicEntry::put("k", "v")));
}

int main() {
  const auto db = *ringkv::Db::open({.in_memory = true});
  boost::asio::io_context io;
  boost::asio::co_spawn(io, call({io.get_executor(), *db}), boost::asio::detached);
  io.run();
}
"""


class Temporaries(InScratchFolder):
    def test_each_form_works_or_is_refused(self):
        (self.scratch / "main.cc").write_text(PROGRAM)
        library = BIN.parent / "lib"
        built = subprocess.run(["c++", "-std=c++20", f"-I{ROOT}/include", "main.cc", f"-L{library}", "-lringkv",
                                f"-Wl,-rpath,{library}"], cwd=self.scratch, capture_output=True, text=True, check=False)
        if built.returncode == 0:
            self.assertEqual(output_of(self.scratch / "a.out"), "")
            return
        for line in 8, 9, 11:
            self.assertRegex(built.stderr, rf"main\.cc:{line}:\d+: error")
        self.assertIn("GCC 12 can destroy this function twice", built.stderr)


if __name__ == "__main__":
    unittest.main()
