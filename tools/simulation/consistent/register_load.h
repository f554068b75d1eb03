// Clients of a consistent bucket. They record their calls, and judge only single answers.
//
// A few keys are in use at a time: registers, a counter and a lease. Each is used for up to a minute, so a
// run has fresh keys after a time in which the guarantee did not hold. Most are then deleted, and some of
// those are written again once their markers may have been retired.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/checkers/register_checker.h"
#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {

class RegisterLoad {
 public:
  struct Settings {
    std::string bucket;
    std::vector<std::vector<Address>> nodes;
    std::function<bool()> may_write;  // The bucket exists, and the run isn't ending.
    std::function<bool(size_t node)> serves;
    double calls_per_second = 0;
    uint64_t seed = 0;
    const SimulatedCredentials* credentials = nullptr;
  };

  enum class Use : uint8_t { kRegister, kCounter, kLease };

  // A state of a key that some client has learned of.
  struct Known {
    uint64_t revision = 0;
    std::optional<std::string> context = {};
  };

  struct Key {
    std::string name;
    Use use = Use::kRegister;
    std::vector<size_t> calls = {};  // their ids
    std::vector<Known> known = {Known()};
    Time used_until = {};
  };

  // A call, and what a repetition of it needs.
  struct Call {
    RegisterCall facts;
    size_t key = 0;
    ClientPut put = {};  // unless it is a get
  };

  RegisterLoad(World& world, SimulatedNetwork& network, History& history, Settings settings);

  const Settings& settings() const { return settings_; }
  std::vector<std::string> client_names() const;
  SimulatedClient& any_client();
  SimulatedClient& client_of(size_t node) { return *clients_[1 + node]; }
  const std::vector<Key>& keys() const { return keys_; }
  const std::vector<Call>& calls() const { return calls_; }  // by id
  const std::optional<Violation>& wrong_answer() const { return wrong_answer_; }

  // Gets each of these keys and writes it on the condition of what it has got, through these nodes in turn.
  void use_once_more(std::vector<size_t> keys, std::vector<uint32_t> nodes);
  // L6: that has succeeded for all of them.
  std::optional<Violation> what_has_not_served() const;

 private:
  using Kind = RegisterCall::Kind;
  using Done = std::function<void(const Status&)>;

  void add_client(const std::vector<Address>& nodes, bool route);
  Duration any_timeout();
  void schedule_next();
  void act();
  void change_key(size_t slot);
  void use(size_t key);
  size_t new_call(size_t key, Kind kind);
  void add_condition(Call& call, const Known& known);
  Known any_known(const Key& key);
  void repeat();
  void submit(size_t id, SimulatedClient& client, Duration timeout, const Done& done = nullptr);
  void on_reply(size_t id, const ClientReply& reply);
  void take_result(Call& call, const ClientReply& reply);
  void check_repetition(const Call& call, const ClientReply& reply);
  void check_status(const Call& call, const Status& status);
  void use_last_key();
  void broken(const Call& call, const std::string& what);

  World& world_;
  SimulatedNetwork& network_;
  History& history_;
  const Settings settings_;
  SeededRandom random_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;  // The first routes; each other asks one node.
  std::vector<Key> keys_;
  std::vector<std::optional<size_t>> in_use_;  // by slot
  std::vector<size_t> resting_;                // keys that were deleted, oldest first
  std::vector<Call> calls_;
  std::vector<size_t> repeatable_;  // They have an operation id, and no request under way.
  std::optional<Violation> wrong_answer_;

  // Of use_once_more()
  std::vector<size_t> unserved_;
  std::vector<uint32_t> last_nodes_;
  size_t last_tries_ = 0;
  Status last_failure_;
};

}  // namespace ringkv::simulation
