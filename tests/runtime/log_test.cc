#include "ringkv/log.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>
#include <thread>

#include "util/file_io.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

class LogFileTest : public testing::Test {
 protected:
  LogFileTest() {
    std::string pattern = testing::TempDir() + "ringkv-log-XXXXXX";
    directory_ = ::mkdtemp(pattern.data());
  }
  ~LogFileTest() override { fs::remove_all(directory_); }

  std::string path(const std::string& name) const { return (directory_ / name).string(); }

  static std::vector<std::string> lines_of(const std::string& file) {
    std::ifstream in(file);
    std::vector<std::string> lines;
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    return lines;
  }

  // Writes to a named pipe hang while nobody reads it.
  FileDescriptor make_pipe() const {
    EXPECT_EQ(::mkfifo(path("pipe").c_str(), 0600), 0);
    return FileDescriptor::open(path("pipe"), O_RDONLY | O_NONBLOCK);
  }

 private:
  fs::path directory_;
};

TEST_F(LogFileTest, ALineHasTimeSeverityNodeRoomAndMessage) {
  auto log = LogFile::open({.file = path("a.log"), .node = "n1"});
  ASSERT_TRUE(log.ok()) << log.status().to_string();

  (*log)->write(LogSeverity::kWarning, "storage", "disk {nearly} full");
  log->reset();

  const auto lines = lines_of(path("a.log"));
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(std::regex_match(
      lines[0],
      std::regex(R"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z warning n1 storage: disk \{nearly\} full)")))
      << lines[0];
}

TEST_F(LogFileTest, ARepeatedLineIsCountedNotRepeated) {
  auto log = LogFile::open({.file = path("a.log"), .node = "n1"});
  ASSERT_TRUE(log.ok());

  for (int i = 0; i < 1000; ++i) (*log)->write(LogSeverity::kInfo, "node", "again");
  (*log)->write(LogSeverity::kInfo, "node", "something else");
  log->reset();

  const auto lines = lines_of(path("a.log"));
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_NE(lines[1].find("last message repeated 999 times"), std::string::npos) << lines[1];
}

TEST_F(LogFileTest, ASingleRepeatIsCalledOnce) {
  auto log = LogFile::open({.file = path("a.log"), .node = "n1"});
  ASSERT_TRUE(log.ok());

  for (const char* line : {"again", "again", "other"}) (*log)->write(LogSeverity::kInfo, "node", line);
  log->reset();

  const auto lines = lines_of(path("a.log"));
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_TRUE(lines[1].ends_with("last message repeated once")) << lines[1];
}

TEST_F(LogFileTest, RepeatsAreMentionedWhenTheLogCloses) {
  {
    auto log = LogFile::open({.file = path("a.log"), .node = "n1"});
    ASSERT_TRUE(log.ok());
    for (int i = 0; i < 3; ++i) (*log)->write(LogSeverity::kInfo, "node", "again");
  }

  EXPECT_EQ(lines_of(path("a.log")).size(), 2U);
}

TEST_F(LogFileTest, ReopenGoesOnInANewFileAfterARename) {
  auto log = LogFile::open({.file = path("a.log"), .node = "n1"});
  ASSERT_TRUE(log.ok());
  (*log)->write(LogSeverity::kInfo, "node", "first");
  while (lines_of(path("a.log")).empty()) std::this_thread::yield();

  fs::rename(path("a.log"), path("a.log.1"));
  (*log)->reopen();
  (*log)->write(LogSeverity::kInfo, "node", "second");
  log->reset();

  EXPECT_EQ(lines_of(path("a.log.1")).size(), 1U);
  EXPECT_EQ(lines_of(path("a.log")).size(), 1U);
}

TEST_F(LogFileTest, AFileThatCannotBeOpenedIsRefusedByName) {
  std::ofstream(path("plain")) << "x";

  auto log = LogFile::open({.file = path("plain") + "/a.log", .node = "n1"});

  EXPECT_EQ(log.status().code(), StatusCode::kInvalidArgument);
  EXPECT_NE(log.status().message().find("plain/a.log"), std::string::npos);
}

TEST_F(LogFileTest, AFailedReopenKeepsTheOldFileAndSaysSo) {
  std::unique_ptr<LogFile> log = *LogFile::open({.file = path("new/folder/a.log")});
  fs::rename(path("new/folder/a.log"), path("old"));
  fs::create_directory(path("new/folder/a.log"));

  log->reopen();
  log->write(LogSeverity::kInfo, "node", "later");
  log.reset();

  const auto lines = lines_of(path("old"));
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_TRUE(lines[0].ends_with("a.log: Is a directory")) << lines[0];
}

TEST_F(LogFileTest, AFileThatHangsBlocksNoCallAndGetsTheNewestLinesLater) {
  const FileDescriptor unread = make_pipe();
  std::unique_ptr<LogFile> log = *LogFile::open({.file = path("pipe")});
  std::ifstream in(path("pipe"));

  constexpr int kLines = 400;
  for (int i = 0; i < kLines; ++i)
    log->write(LogSeverity::kInfo, std::string(10'000, 'x'), std::to_string(i));
  log->reopen();
  log.reset();

  int next = 0;
  int dropped = 0;
  for (std::string line; std::getline(in, line);) {
    const int number = std::stoi(line.substr(line.rfind(':') + 1));
    if (line.find("lines were dropped") == std::string::npos) {
      EXPECT_EQ(number, next++);
    } else {
      next += number;
      dropped += number;
    }
  }
  EXPECT_EQ(next, kLines);
  EXPECT_GT(dropped, 0);
  EXPECT_LT(dropped, kLines - 100);
}

TEST(LogOnStandardError, APipeThatNobodyReadsHoldsNobodyUp) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  const auto drain = [&] {
    std::string text(1 << 20, '\0');
    text.resize(std::max<ssize_t>(0, ::read(ends[0], text.data(), text.size())));
    return text;
  };
  const int standard_error = ::dup(STDERR_FILENO);
  ::dup2(ends[1], STDERR_FILENO);
  auto log = LogFile::open({.node = "n1"});

  constexpr int kLines = 5000;
  for (int i = 0; i < kLines; ++i) (*log)->write(LogSeverity::kInfo, "node", std::to_string(i));
  const std::string before = drain();
  (*log)->write(LogSeverity::kInfo, "node", "read again");
  const std::string after = drain();

  ::dup2(standard_error, STDERR_FILENO);
  for (const int descriptor : {standard_error, ends[0], ends[1]}) ::close(descriptor);
  const auto dropped = kLines - std::count(before.begin(), before.end(), '\n');
  EXPECT_NE(after.find("log: " + std::to_string(dropped) + " lines were dropped"), std::string::npos)
      << after;
  EXPECT_TRUE(after.ends_with("node: read again\n")) << after;
}

}  // namespace
}  // namespace ringkv
