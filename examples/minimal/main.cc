// A store of one node, inside this program. Usage: minimal DATA_DIRECTORY
#include <ringkv/db.h>

#include <iostream>

namespace {

int fail(const ringkv::Status& status) {
  std::cerr << status.to_string() << '\n';
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: minimal DATA_DIRECTORY\n";
    return 2;
  }
  // The first run creates the store, and later runs open it.
  auto opened = ringkv::Db::open({.data_directory = argv[1], .bootstrap = true, .replicas = 1});
  if (!opened.ok()) return fail(opened.status());
  ringkv::Db& db = **opened;

  if (const auto put = db.put("greeting", "hello"); !put.ok()) return fail(put.status());
  const auto got = db.get("greeting");
  if (!got.ok()) return fail(got.status());
  for (const auto& value : got->values) std::cout << value << '\n';

  for (const auto& put : db.put_many({{"user:1", "Ada"}, {"user:2", "Grace"}})) {
    if (!put.ok()) return fail(put.status());
  }
  for (const auto& entry : db.scan_all({.prefix = "user:", .values = true})) {
    if (!entry.ok()) return fail(entry.status());
    std::cout << entry->key << " = " << entry->values.front() << '\n';
  }

  if (const ringkv::Status closed = db.close(); !closed.ok()) return fail(closed);
}
