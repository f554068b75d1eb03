// Three peers keep shopping carts. One peer stops, and the others still serve every cart.
// In production each peer would be in a program on its own machine. Usage: shopping_cart DATA_DIRECTORY
#include <ringkv/db.h>
#include <ringkv/wait.h>

#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace {

using Cart = std::set<std::string>;

void check(const ringkv::Status& status) {
  if (status.ok()) return;
  std::cerr << status.to_string() << '\n';
  std::exit(1);
}

// A stored cart has one item on each line. Concurrent writes leave several values, which we merge.
Cart merge(const std::vector<std::string>& siblings) {
  Cart cart;
  for (const std::string& sibling : siblings) {
    std::istringstream lines(sibling);
    for (std::string item; std::getline(lines, item);) cart.insert(item);
  }
  return cart;
}

void add_item(ringkv::Store& store, const std::string& key, const std::string& item) {
  const auto with_item = [&](const std::vector<std::string>& siblings) {
    Cart cart = merge(siblings);
    cart.insert(item);
    std::string value;
    for (const std::string& one : cart) value += one + '\n';
    return value;
  };
  check(store.modify(key, with_item).status());
}

std::map<std::string, Cart> all_carts(ringkv::Store& store) {
  std::map<std::string, Cart> carts;
  for (const auto& entry : store.scan_all({.prefix = "cart:", .values = true})) {
    check(entry.status());
    carts[entry->key] = merge(entry->values);
  }
  return carts;
}

// A peer without an address to join creates the cluster. Port 0 picks a free port.
std::unique_ptr<ringkv::Db> open_peer(const std::string& directory, const std::string& name,
                                      const std::vector<std::string>& join) {
  auto opened = ringkv::Db::open({.data_directory = directory + "/" + name,
                                  .bootstrap = join.empty(),
                                  .join = join,
                                  .name = name,
                                  .peer_address = "127.0.0.1:0"});
  check(opened.status());
  return *std::move(opened);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: shopping_cart DATA_DIRECTORY\n";
    return 2;
  }
  const auto first = open_peer(argv[1], "peer1", {});
  const auto second = open_peer(argv[1], "peer2", {first->peer_address()});
  const auto third = open_peer(argv[1], "peer3", {first->peer_address()});
  check(ringkv::wait_until_converged(*first, {.members = 3}));

  add_item(*first, "cart:ada", "milk");
  add_item(*second, "cart:ada", "eggs");
  add_item(*first, "cart:grace", "tea");

  check(first->close());
  std::cout << "peer1 has stopped\n";
  add_item(*third, "cart:ada", "bread");

  const std::map<std::string, Cart> carts = all_carts(*second);
  for (const auto& [key, cart] : carts) {
    std::cout << key << ':';
    for (const std::string& item : cart) std::cout << ' ' << item;
    std::cout << '\n';
  }
  const std::map<std::string, Cart> expected = {{"cart:ada", {"bread", "eggs", "milk"}},
                                                {"cart:grace", {"tea"}}};
  if (carts != expected) {
    std::cerr << "the carts differ from what was written\n";
    return 1;
  }
}
