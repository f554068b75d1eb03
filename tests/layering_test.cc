// Reads every #include of the tree and fails on an arrow that isn't drawn, on a forbidden header in a core,
// and on a third-party library outside its place. The rules are the tables below and nothing else.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>

#include "tests/source_tree.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

// Each folder may include itself, the folders in its row, and whatever those may include. A file belongs to
// the longest folder name that its path begins with. Tests may include anything.
const std::map<std::string, std::set<std::string>> kArrows = {
    {"include", {}},
    {"util", {"include"}},
    {"base", {"util"}},
    {"gossip", {"base"}},
    {"runtime", {"base"}},
    {"wire", {"base"}},
    {"wire/client", {"wire"}},
    {"wire/http", {"base"}},
    {"wire/resp", {"base"}},
    {"wire/peer", {"wire/client", "gossip", "replication/protocol"}},
    {"client/api", {"storage/typed"}},
    {"backup", {"client/api"}},
    {"client/bulk", {"backup"}},
    {"client", {"client/api", "wire/client", "runtime", "replication/ring"}},
    {"storage/record", {"base"}},
    {"storage/engine", {"storage/record"}},
    {"storage/rocksdb", {"storage/engine"}},
    {"storage/merkle", {"storage/engine"}},
    {"storage/typed", {"storage/record"}},
    {"storage/cache", {"storage/typed"}},
    {"storage/buckets", {"storage/merkle"}},
    {"storage/expiry", {"storage/buckets"}},
    {"storage", {"storage/expiry", "storage/cache"}},
    {"replication/ring", {"base"}},
    {"replication/protocol", {"replication/ring", "storage"}},
    {"replication/topology", {"replication/protocol"}},
    {"replication/replica", {"replication/protocol"}},
    {"replication/coordinator", {"replication/protocol"}},
    {"replication/watch", {"replication/protocol"}},
    {"replication/atomic", {"replication/coordinator"}},
    {"replication/cuts", {"replication/atomic"}},
    {"replication/index", {"replication/atomic", "replication/replica"}},
    {"replication/consistent", {"replication/atomic", "replication/replica"}},
    {"replication/convergence", {"replication/replica"}},
    {"replication/tasks", {"replication/convergence", "replication/index"}},
    {"node/peer", {"wire/peer"}},
    {"node/data_plane",
     {"replication/consistent", "replication/cuts", "replication/tasks", "replication/watch", "wire/peer"}},
    {"node/membership", {"node/data_plane", "node/peer", "replication/topology"}},
    {"ports/slow", {"base"}},
    {"node/admission", {"ports/slow", "replication/coordinator"}},
    {"ports", {"wire/client", "client/api", "ports/slow"}},
    {"ports/native", {"ports"}},
    {"ports/http", {"ports", "wire/http"}},
    {"ports/redis", {"ports", "wire/resp"}},
    {"c_api", {"base"}},
    {"node/monitoring", {"ports/http", "node/membership"}},
    {"node/security", {"ports", "node/membership"}},
    {"node",
     {"node/admission", "ports/native", "ports/redis", "node/monitoring", "node/security", "client",
      "storage/rocksdb"}},
    {"tools/simulation/world", {"base"}},
    {"tools/simulation/history", {"tools/simulation/world", "node", "client"}},
    {"tools/simulation/checkers", {"tools/simulation/history"}},
    {"tools/simulation/machines", {"tools/simulation/checkers"}},
    {"tools/simulation/nemesis", {"tools/simulation/machines"}},
    {"tools/simulation/workload", {"tools/simulation/machines"}},
    {"tools/simulation/consistent", {"tools/simulation/machines", "backup"}},
    {"tools/simulation/indexes", {"tools/simulation/consistent"}},
    {"tools/simulation/sites", {"tools/simulation/nemesis"}},
    {"tools/simulation",
     {"tools/simulation/sites", "tools/simulation/nemesis", "tools/simulation/workload",
      "tools/simulation/indexes", "tools/common"}},
    {"tools", {"tools/common", "tools/formats"}},
    {"tools/formats", {"tools/common"}},
    {"tools/common", {"util"}},
};

// Tools that stand on the cores instead of the public face. kvctl only reads the table of Redis commands,
// and applies the rules of indexes to a file's rows.
const std::regex kToolsOnCores(
    "tools/(kvsim\\.cc|ringlab/.*|kvctl/(redis/command_usage|files/index_fit)\\.cc)");

struct Library {
  std::string name;
  std::regex header;
  std::regex place;  // the only files that may include it
};

const std::vector<Library> kLibraries = {
    {"OpenSSL", std::regex("openssl/.*"),
     std::regex("base/(text|ring/token|security/secret_tokens)\\.cc|runtime/tls.*|runtime/"
                "system_random\\.cc|tools/ringlab/.*|tools/kvctl/redis/(stream|stored_keys)\\.cc|"
                "base/security/sha256\\.cc")},
    {"zlib", std::regex("zlib\\.h"), std::regex("util/gzip\\.cc")},
    {"zstd", std::regex("zstd(_errors)?\\.h"), std::regex("util/zstd_stream\\.cc")},
    {"libcsv", std::regex("csv\\.h"), std::regex("tools/formats/.*\\.cc")},
    {"ICU", std::regex("unicode/.*"), std::regex("tools/formats/encoding\\.cc")},
    {"RocksDB", std::regex("rocksdb/.*"), std::regex("storage/rocksdb/.*")},
    {"xxHash", std::regex("xxhash\\.h"), std::regex("storage/record/record_hash\\.cc")},
    {"Boost", std::regex("boost/.*"),
     std::regex("runtime/.*|wire/http/http_codec\\.cc|util/utf8\\.cc|include/ringkv/asio(_operation)?\\.h")},
    {"Protobuf", std::regex("google/protobuf/.*|.*\\.pb\\.h"),
     std::regex("wire/(client/wire|peer/peer)_codec.*\\.cc")},
    {"spdlog", std::regex("(spdlog|fmt)/.*"), std::regex("runtime/spdlog_log\\.cc")},
    {"Lua", std::regex("(lua[-.0-9]*/)?(lua|lauxlib|lualib|luaconf)\\.h(pp)?"),
     std::regex("ports/redis/scripts/lua_[a-z_0-9]*\\.(cc|h)")},
    {"CLI11", std::regex("CLI/.*"), std::regex("tools/.*")},
    {"toml++", std::regex("toml\\+\\+/.*"), std::regex("tools/.*|node/config.*")},
    {"nlohmann-json", std::regex("nlohmann/.*"),
     std::regex("tools/.*|client/api/json/.*|backup/.*|storage/typed/json_entries\\.cc|"
                "replication/index/value_fields\\.cc")},
    {"GoogleTest", std::regex("(gtest|gmock)/.*"), std::regex("(?!)")},
    {"Google Benchmark", std::regex("benchmark/.*"), std::regex("(?!)")},
};

// A core is called with `now` and messages; nothing in it may wait, share, look at a clock or touch a file.
const std::regex kCores("(gossip|replication)/.*");
const std::set<std::string> kForbiddenInCores = {
    "thread",     "mutex",      "shared_mutex", "condition_variable",
    "future",     "atomic",     "semaphore",    "barrier",
    "latch",      "stop_token", "random",       "fstream",
    "filesystem", "iostream",   "ctime",        "time.h",
    "unistd.h",   "fcntl.h",    "signal.h",     "netdb.h",
    "poll.h"};
const std::regex kForbiddenWordInCores(
    "(steady_clock|system_clock|high_resolution_clock|random_device|thread_local)");

struct Include {
  std::string file;  // relative to the root
  int line;
  std::string header;
  bool quoted;
};

bool is_source(const fs::path& path) { return path.extension() == ".h" || path.extension() == ".cc"; }

std::vector<fs::path> sources(const fs::path& root) {
  std::vector<fs::path> found;
  std::set<std::string> rooms;
  for (const auto& [folder, arrows] : kArrows) rooms.insert(folder.substr(0, folder.find('/')));
  for (const std::string& room : rooms) {
    for (const auto& entry : fs::recursive_directory_iterator(root / room)) {
      if (entry.is_regular_file() && is_source(entry.path())) found.push_back(entry.path());
    }
  }
  return found;
}

std::vector<Include> includes_of(const std::string& file, std::istream& text) {
  static const std::regex pattern("^\\s*#\\s*include\\s*([<\"])([^>\"]+)[>\"].*");
  std::vector<Include> found;
  std::string line;
  for (int number = 1; std::getline(text, line); ++number) {
    std::smatch match;
    if (std::regex_match(line, match, pattern)) found.push_back({file, number, match[2], match[1] == "\""});
  }
  return found;
}

// Returns the row of kArrows that a file belongs to, or "" if there is none.
std::string folder_of(const std::string& path) {
  fs::path folder = fs::path(path).parent_path();
  while (!folder.empty() && !kArrows.contains(folder.string())) folder = folder.parent_path();
  return folder.string();
}

bool may_include(const std::string& from, const std::string& to) {
  const std::set<std::string>& direct = kArrows.at(from);
  return from == to ||
         std::any_of(direct.begin(), direct.end(), [&](const auto& next) { return may_include(next, to); });
}

// What is wrong with one include, or "".
std::string fault(const Include& include) {
  for (const Library& library : kLibraries) {
    if (!std::regex_match(include.header, library.header)) continue;
    return std::regex_match(include.file, library.place) ? "" : library.name + " outside its place";
  }
  const std::string from = folder_of(include.file);
  if (from.empty()) return "its folder has no row in the table";
  if (!include.quoted) {
    const bool core = std::regex_match(include.file, kCores);
    const bool system = include.header.starts_with("sys/") || include.header.starts_with("arpa/") ||
                        include.header.starts_with("netinet/");
    if (core && (system || kForbiddenInCores.contains(include.header))) return "forbidden in a core";
    return "";
  }
  const std::string to = include.header.starts_with("ringkv/") ? "include" : folder_of(include.header);
  if (!kArrows.contains(to)) return "not a room: includes start at the root of the tree";
  if (std::regex_match(include.file, kToolsOnCores)) return "";
  // Most of util does I/O, but base64 is pure.
  if (to == "util" && include.header != "util/base64.h" && std::regex_match(include.file, kCores))
    return "forbidden in a core";
  return may_include(from, to) ? "" : "no arrow from " + from + " to " + to;
}

TEST(Layering, EveryIncludeFollowsAnArrow) {
  const fs::path root = source_tree();
  size_t seen = 0;
  for (const fs::path& path : sources(root)) {
    const std::string file = fs::relative(path, root).string();
    std::ifstream text(path);
    for (const Include& include : includes_of(file, text)) {
      ++seen;
      EXPECT_EQ(fault(include), "") << file << ":" << include.line << " includes " << include.header;
    }
  }
  EXPECT_GT(seen, 20U) << "the tree was not found at " << root;
}

TEST(Layering, TheDataPathIncludesNoReport) {
  std::vector<std::string> reached = {"client/client_requests.h",
                                      "replication/consistent/registers.h",
                                      "replication/coordinator/coordinator.cc",
                                      "replication/replica/replica.cc",
                                      "replication/watch/watches.cc",
                                      "node/data_plane/committer.cc",
                                      "wire/peer/peer_codec.h"};
  for (size_t next = 0; next < reached.size(); ++next) {
    const std::string file = reached[next];
    std::ifstream text(fs::path(source_tree()) / (file.starts_with("ringkv/") ? "include" : "") / file);
    ASSERT_TRUE(text.is_open()) << file;
    for (const Include& include : includes_of(file, text)) {
      EXPECT_NE(include.header, "ringkv/admin_reports.h") << file;
      if (include.quoted && std::count(reached.begin(), reached.end(), include.header) == 0)
        reached.push_back(include.header);
    }
  }
}

TEST(Layering, CoresNameNoClockAndNoGlobalRandomness) {
  const fs::path root = source_tree();
  for (const fs::path& path : sources(root)) {
    const std::string file = fs::relative(path, root).string();
    if (!std::regex_match(file, kCores)) continue;
    std::ifstream text(path);
    std::string line;
    for (int number = 1; std::getline(text, line); ++number) {
      EXPECT_FALSE(std::regex_search(line, kForbiddenWordInCores)) << file << ":" << number << ": " << line;
    }
  }
}

// No flag, file or request may switch on a planted fault in kvnode or the library.
TEST(Layering, OnlyTheSimulatorSwitchesAPlantOn) {
  const fs::path root = source_tree();
  std::set<std::string> naming;
  for (const fs::path& path : sources(root)) {
    std::ifstream text(path);
    for (std::string line; std::getline(text, line);) {
      if (line.find("sown_plant") != std::string::npos) naming.insert(fs::relative(path, root).string());
    }
  }
  EXPECT_EQ(naming, (std::set<std::string>{"base/plants.h", "tools/simulation/plants.cc"}));
}

// The test itself can fail: each rule refuses its planted fault.
TEST(Layering, APlantedFaultIsFound) {
  EXPECT_NE(fault({"storage/a.cc", 1, "gossip/member.h", true}), "");
  EXPECT_NE(fault({"gossip/a.cc", 1, "replication/ring/ring.h", true}), "");
  EXPECT_NE(fault({"base/a.h", 1, "node/node.h", true}), "");
  EXPECT_NE(fault({"tools/kvctl.cc", 1, "node/node.h", true}), "");
  EXPECT_NE(fault({"tools/kvctl.cc", 1, "base/text.h", true}), "");
  EXPECT_NE(fault({"util/a.cc", 1, "base/text.h", true}), "");
  EXPECT_NE(fault({"replication/replica/a.cc", 1, "mutex", false}), "");
  EXPECT_NE(fault({"gossip/a.cc", 1, "sys/socket.h", false}), "");
  EXPECT_NE(fault({"gossip/a.cc", 1, "util/file_io.h", true}), "");
  EXPECT_NE(fault({"storage/record_store.cc", 1, "rocksdb/db.h", false}), "");
  EXPECT_NE(fault({"include/ringkv/db.h", 1, "boost/asio.hpp", false}), "");
  EXPECT_NE(fault({"ports/redis/scripts/no_lua.cc", 1, "lua5.1/lua.hpp", false}), "");
  EXPECT_NE(fault({"storage/typed/lua_a.cc", 1, "lua.h", false}), "");
  EXPECT_NE(fault({"node/node.cc", 1, "wire.pb.h", true}), "");
  EXPECT_NE(fault({"node/node.cc", 1, "boost/asio.hpp", false}), "");
  EXPECT_NE(fault({"replication/coordinator/a.cc", 1, "replication/replica/replica.h", true}), "");
  EXPECT_NE(fault({"replication/replica/a.cc", 1, "replication/coordinator/puts.h", true}), "");
  EXPECT_NE(fault({"client/a.cc", 1, "storage/engine/engine.h", true}), "");
  EXPECT_NE(fault({"ports/a.cc", 1, "storage/record_store.h", true}), "");
  EXPECT_NE(fault({"ports/http/a.cc", 1, "node/node.h", true}), "");
  EXPECT_NE(fault({"node/membership/a.cc", 1, "runtime/asio_runtime.h", true}), "");
  EXPECT_NE(fault({"tools/simulation/world/a.cc", 1, "node/node.h", true}), "");
  EXPECT_NE(fault({"replication/a.cc", 1, "base/time.h", true}), "");
  EXPECT_EQ(fault({"node/membership/a.cc", 1, "base/time.h", true}), "");
  EXPECT_EQ(fault({"runtime/asio_transport.cc", 1, "boost/asio.hpp", false}), "");
  EXPECT_EQ(fault({"replication/replica/a.cc", 1, "storage/record/record.h", true}), "");
  EXPECT_EQ(fault({"storage/a.cc", 1, "mutex", false}), "");
}

}  // namespace
}  // namespace ringkv
