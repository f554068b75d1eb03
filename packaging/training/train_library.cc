// Runs the puts and gets of Db and Client, which a node never calls, for profile-guided optimisation.
#include <cstdio>
#include <cstdlib>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "ringkv/client.h"
#include "ringkv/db.h"

namespace ringkv {
namespace {

constexpr int kKeys = 5'000;
constexpr int kCallsAtOnce = 16;

void require(const Status& status) {
  if (status.ok()) return;
  std::fprintf(stderr, "train_library: %s\n", status.to_string().c_str());
  std::_Exit(1);
}

std::string key_of(int number) { return "training:" + std::to_string(number % kKeys); }

template <typename Answer, typename Call>
void call_with_callbacks(int calls, Call call) {
  for (int i = 0; i < calls;) {
    std::vector<std::future<Status>> answers;
    while (answers.size() < kCallsAtOnce) {
      const auto answer = std::make_shared<std::promise<Status>>();
      answers.push_back(answer->get_future());
      call(key_of(i++), [answer](const Result<Answer>& result) { answer->set_value(result.status()); });
    }
    for (auto& answer : answers) require(answer.get());
  }
}

void train(Store& store, int calls) {
  const std::string value(100, 'v');
  for (int i = 0; i < calls; ++i) require(store.put(key_of(i), value).status());
  for (int i = 0; i < calls; ++i) {
    require(store.get(key_of(i)).status());
    require(store.get(key_of(i), {.r = 1}).status());
  }
  call_with_callbacks<PutReceipt>(
      calls / 2, [&](const std::string& key, const auto& done) { store.put(key, value, {}, done); });
  call_with_callbacks<GetResult>(calls / 2,
                                 [&](const std::string& key, const auto& done) { store.get(key, {}, done); });
  for (int i = 0; i < calls / 20; ++i) {
    require(store.remove(key_of(i)).status());
    require(store.get(key_of(i)).status());
  }
}

void train_db(Options options, Durability durability, int calls) {
  options.bootstrap = true;
  options.replicas = 1;
  options.durability = durability;
  const auto db = Db::open(options);
  require(db.status());
  train(**db, calls);
  require((*db)->close());
}

void train_embedded(const std::string& folder) {
  train_db({.data_directory = folder + "/buffered"}, Durability::kBuffered, 3 * kKeys);
  train_db({.data_directory = folder + "/inline", .inline_writes = true}, Durability::kBuffered, 3 * kKeys);
  train_db({.data_directory = folder + "/synced"}, Durability::kSynced, kKeys / 10);
  train_db({.in_memory = true}, Durability::kBuffered, kKeys);
}

void train_client(const std::string& node) {
  const auto client = Client::connect({.nodes = {node}});
  require(client.status());
  train(**client, kKeys);
}

}  // namespace
}  // namespace ringkv

int main(int argc, char** argv) {
  const std::string mode = argc == 3 ? argv[1] : "";
  if (mode != "embedded" && mode != "client") {
    std::fputs("usage: train_library embedded EMPTY_FOLDER | client HOST:PORT\n", stderr);
    return 2;
  }
  (mode == "embedded" ? ringkv::train_embedded : ringkv::train_client)(argv[2]);
}
