// Sends the calls of one shop after another, and repeats some by their operation ids. It also drops the
// scratch bucket and makes it again. It uses the clients of the RegisterLoad.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "tools/simulation/consistent/atomic_shop.h"
#include "tools/simulation/consistent/register_load.h"

namespace ringkv::simulation {

class AtomicLoad {
 public:
  AtomicLoad(World& world, History& history, RegisterLoad& registers);

  // Whether the buckets exist.
  bool is_set_up() const { return is_set_up_; }
  const std::deque<AtomicShop>& shops() const { return shops_; }
  const std::optional<Violation>& wrong_answer() const { return wrong_answer_; }

  // Reads each of these shops, through these nodes in turn. Returns the number of calls that this takes.
  size_t read_once_more(const std::vector<size_t>& shops, std::vector<uint32_t> nodes);
  // L6: that has succeeded for all of them.
  std::optional<Violation> what_has_not_served() const;

 private:
  using Done = std::function<void(const Status&)>;

  struct LastRead {
    size_t shop = 0;
    std::optional<size_t> key = {};  // Without it, all keys are read atomically.
  };

  void within(Duration most, const std::function<void()>& action);
  void ask(ClientRequest request, const Done& done);
  void create_bucket(std::string_view name, const std::function<void()>& then);
  void begin();
  void renew_scratch();
  void act();
  AtomicShop& open_shop();
  void call(AtomicShop& shop, size_t id);
  void submit(AtomicShop& shop, size_t id, SimulatedClient& client, Duration timeout, const Done& done);
  void read_last_shop();

  World& world_;
  History& history_;
  RegisterLoad& registers_;
  // Each entry counts as a request. The fault `overload` lets a node take as few as two, also after the
  // faults.
  const bool has_small_nodes_ = world_.faults.overload > 0;
  SeededRandom random_;
  bool is_set_up_ = false;
  size_t failures_in_row_ = 0;  // calls that have got no result
  size_t under_way_ = 0;
  std::deque<AtomicShop> shops_;
  size_t calls_left_ = 0;  // for the last shop
  std::optional<Violation> wrong_answer_;

  // Of read_once_more()
  std::vector<LastRead> unserved_;
  std::vector<uint32_t> last_nodes_;
  size_t last_tries_ = 0;
  Status last_failure_;
};

}  // namespace ringkv::simulation
