#include "runtime/audit_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/runtime/support/keyring_bench.h"

namespace ringkv {
namespace {

TEST(AuditFile, MakesNoFileWithoutALine) {
  KeyringBench bench;
  AuditFile file({.path = bench.path("audit.log")}, bench.log);
  file.reopen();
  file.close();
  EXPECT_TRUE(std::filesystem::is_empty(bench.directory.path()));
}

TEST(AuditFile, AppendsAllLinesBeforeItClosesAndOnlyTheOwnerMayRead) {
  KeyringBench bench;
  for (const char* line : {"first start", "second start"})
    AuditFile({.path = bench.path("audit.log")}, bench.log).append(line);

  EXPECT_EQ(bench.read("audit.log"), "first start\nsecond start\n");
  EXPECT_EQ(std::filesystem::status(bench.path("audit.log")).permissions(), std::filesystem::perms{0600});
}

TEST(AuditFile, RotatesBetweenLinesAndKeepsTheNewestFiles) {
  KeyringBench bench;
  AuditFile file({.path = bench.path("a"), .file_bytes_max = 14, .old_files_max = 2}, bench.log);
  for (int number = 1; number <= 9; ++number) file.append(cat("line ", number));
  file.close();

  EXPECT_EQ(bench.read("a"), "line 9\n");
  EXPECT_EQ(bench.read("a.1"), "line 7\nline 8\n");
  EXPECT_EQ(bench.read("a.2"), "line 5\nline 6\n");
  EXPECT_FALSE(may_exist(bench.path("a.3")));
}

TEST(AuditFile, WritesANewFileAfterItWasMovedAndReopened) {
  KeyringBench bench;
  std::promise<void> written;
  const auto on_line = [&](std::string_view line) {
    if (line == "old") written.set_value();
  };
  AuditFile file({.path = bench.path("a"), .on_line = on_line}, bench.log);
  file.append("old");
  written.get_future().wait();

  std::filesystem::rename(bench.path("a"), bench.path("moved"));
  file.reopen();
  file.append("new");
  file.close();

  EXPECT_EQ(bench.read("moved"), "old\n");
  EXPECT_EQ(bench.read("a"), "new\n");
}

TEST(AuditFile, LogsWhyItCannotWrite) {
  KeyringBench bench;
  AuditFile({.path = "/dev/full"}, bench.log).append("line");
  EXPECT_TRUE(
      bench.log.has("can't write /dev/full: No space left on device; requests go on; lines lost so far: 1"));
}

TEST(AuditFile, DropsAndCountsLinesWhileItsReaderIsStuck) {
  KeptLog log;
  std::promise<void> stuck;
  std::promise<void> released;
  std::vector<std::string> lines;
  const auto on_line = [&](std::string_view line) {
    lines.emplace_back(line);
    if (lines.size() > 1) return;
    stuck.set_value();
    released.get_future().wait();
  };
  AuditFile file({.on_line = on_line, .queued_bytes_max = 2}, log);
  file.append("a");
  stuck.get_future().wait();

  for (const char* line : {"b", "c", "d", "e", "f"}) file.append(line);
  released.set_value();
  file.close();

  EXPECT_EQ(lines, (std::vector<std::string>{"a", "b", "c"}));
  EXPECT_TRUE(log.has("lines lost so far: 3"));
}

}  // namespace
}  // namespace ringkv
