"""A C++20 program may pass temporary options and lambdas to a call that it awaits."""
import re
import unittest

from processes import BIN, ROOT
from projects import InScratchFolder, output_of

PROGRAM = """
#include <ringkv/admin.h>
#include <ringkv/asio.h>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <iostream>

void show(const auto& result) { std::cout << std::boolalpha << result.ok() << ' '; }

boost::asio::awaitable<void> call(ringkv::AsioStore store) {
  const std::string text(100, 'v');
  show(co_await store.put("k", "v", {.bucket = "b"}));
  show(co_await store.get("k", ringkv::GetOptions{.bucket = "b"}));
  show(co_await store.modify("k", [text](const auto&) { return text; }));
  show(co_await store.atomic(std::vector(1, ringkv::AtomicEntry::put("k", "v")), {.bucket = "b"}));
}

int main() {
  const auto db = *ringkv::Db::open({.in_memory = true});
  if (!ringkv::Admin(*db).create_bucket({.name = "b", .conflict = "consistent"}).ok()) return 1;
  boost::asio::io_context io;
  boost::asio::co_spawn(io, call({io.get_executor(), *db}), boost::asio::detached);
  io.run();
}
"""


class Temporaries(InScratchFolder):
    def test_each_form_works(self):
        (self.scratch / "main.cc").write_text(PROGRAM)
        library = BIN.parent / "lib"
        # A program must have the sanitizers of its library.
        sanitizers = re.findall(r"^RINGKV_SANITIZE:\w+=(.+)", (BIN.parent / "CMakeCache.txt").read_text(), re.MULTILINE)
        flags = [f"-fsanitize={names}" for names in sanitizers]
        output_of("c++", "-std=c++20", *flags, f"-I{ROOT}/include", "main.cc", f"-L{library}", "-lringkv",
                  f"-Wl,-rpath,{library}", cwd=self.scratch)
        self.assertEqual(output_of(self.scratch / "a.out"), "true true true true ")


if __name__ == "__main__":
    unittest.main()
