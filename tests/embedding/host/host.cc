// A program that embeds a store, for host_test.py. It works in the current directory.
//
//   host exit KIND HOW           leaves a store, a client, a lock and a mirror to exit()
//   host short KIND WHAT N MS    runs out of `files` or `threads` at the N-th one, for MS milliseconds
//
// KIND is plain, memory, tls or shared.
#include <pthread.h>
#include <ringkv/admin.h>
#include <ringkv/backup.h>
#include <ringkv/client.h>
#include <ringkv/db.h>
#include <ringkv/lock.h>
#include <ringkv/mirror.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "failing_calls.h"

namespace {

// It keeps the engine from its first compaction until exit() has destroyed RocksDB's statics.
struct LateJobs {
  ~LateJobs() {
    if (!are_held.exchange(false)) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
    std::cout << "the globals were destroyed\n";
  }

  std::atomic<bool> are_held = false;
};

LateJobs late_jobs;
std::unique_ptr<ringkv::Db> db;
std::unique_ptr<ringkv::Client> client;
std::optional<ringkv::Lock> lock;
std::optional<ringkv::Mirror> mirror;

void require(const ringkv::Status& status) {
  if (status.ok()) return;
  std::cerr << status.to_string() << '\n';
  ::_exit(1);
}

template <class T>
T value_of(ringkv::Result<T> result) {
  require(result.status());
  return *std::move(result);
}

ringkv::Options options_of(const std::string& kind) {
  return {.data_directory = kind == "memory" ? "" : "data",
          .bootstrap = true,
          .replicas = 1,
          .partitions = 16,
          .memory_bytes = uint64_t{32} << 20,
          .tls = kind == "tls",
          .in_memory = kind == "memory",
          .shared = kind == "shared"};
}

int leave_to_exit(const std::string& kind, const std::string& how) {
  ringkv::Options options = options_of(kind);
  options.client_address = "127.0.0.1:0";
  static std::atomic<bool> exits_in_log = false;
  options.log = [](auto, auto, auto) {
    if (exits_in_log) std::exit(0);  // NOLINT(concurrency-mt-unsafe)
  };
  late_jobs.are_held = how == "late-jobs";
  db = value_of(ringkv::Db::open(options));
  require(db->put("greeting", "hello", {.durability = ringkv::Durability::kBuffered}).status());
  if (how == "leak") return db.release() == nullptr;
  if (how == "callback" || how == "late-jobs") {
    db->get("greeting", {}, [](const auto&) { std::exit(0); });  // NOLINT(concurrency-mt-unsafe)
    ::pause();
  }
  ringkv::Admin admin(*db);
  exits_in_log = how == "log";
  require(admin.create_bucket({.name = "locks", .conflict = "consistent"}));
  require(admin.create_bucket({.name = "groups", .separator = "/"}));
  client = value_of(
      ringkv::Client::connect({.nodes = {db->client_address()}, .data_directory = options.data_directory}));
  ringkv::Store& store = how == "client" ? static_cast<ringkv::Store&>(*client) : *db;
  require(lock.emplace(store, "job", ringkv::LockOptions{.bucket = "locks", .lease = std::chrono::seconds(2)})
              .acquire()
              .status());
  mirror = value_of(store.mirror({.bucket = "groups", .prefix = "g/"}));
  if (how == "log") return 1;
  if (how == "thread") std::thread([] { std::exit(0); }).join();  // NOLINT(concurrency-mt-unsafe)
  return 0;
}

// Any call may fail, but the store must soon work again.
template <class Call>
void until_it_works(const Call& call) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(40);
  for (ringkv::Status status = call(); !status.ok(); status = call()) {
    if (std::chrono::steady_clock::now() > until) require(status);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

void write_flush_and_compact(const ringkv::Options& options, size_t large_values, bool backs_up,
                             std::map<std::string, std::string>& acknowledged) {
  until_it_works([&] {
    auto opened = ringkv::Db::open(options);
    if (!opened.ok()) return opened.status();
    db = *std::move(opened);
    return ringkv::Status();
  });
  for (size_t i = 0; i <= large_values; ++i) {
    const std::string key = std::to_string(acknowledged.size());
    const std::string value = key + std::string(i == 0 ? 1 : size_t{1} << 20, 'v');
    until_it_works([&] { return db->put(key, value, {.read_first = true}).status(); });
    acknowledged[key] = value;
  }
  if (large_values > 0) until_it_works([] { return ringkv::Admin(*db).compact().status(); });
  if (backs_up) until_it_works([] { return ringkv::create_backup(*db, "backups").status(); });
  db.reset();
}

// Prints "survived", or "untouched" if the program makes fewer than N.
int run_short(const std::string& kind, Resource resource, long n, std::chrono::milliseconds lasting) {
  const ringkv::Options options = options_of(kind);
  std::map<std::string, std::string> acknowledged;
  fail_creation(resource, n, lasting);
  write_flush_and_compact(options, 6, false, acknowledged);
  write_flush_and_compact(options, 0, resource == Resource::kThread, acknowledged);
  const bool has_failed = stop_failing();

  db = value_of(ringkv::Db::open(options));
  for (const auto& [key, value] : acknowledged) {
    if (value_of(db->get(key)).values != std::vector{value})
      require(ringkv::corruption("key " + key + " is lost"));
  }
  std::cout << (has_failed ? "survived\n" : "untouched\n");
  return 0;
}

}  // namespace

// Each of the engine's threads calls this first. The open needs the one that flushes, which gets its name a
// moment after its start.
extern "C" int nice(int) noexcept {
  std::array<char, 16> name = {};
  while (late_jobs.are_held && std::string_view(name.data()) != "rocksdb:high") {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
    ::pthread_getname_np(::pthread_self(), name.data(), name.size());
  }
  return 0;
}

int main(int count, char** given) {
  const std::vector<std::string> words(given + 1, given + count);
  if (words.size() == 3 && words[0] == "exit") return leave_to_exit(words[1], words[2]);
  if (words.size() != 5 || words[0] != "short") return 2;
  return run_short(words[1], words[2] == "threads" ? Resource::kThread : Resource::kDescriptor,
                   std::stol(words[3]), std::chrono::milliseconds(std::stol(words[4])));
}
