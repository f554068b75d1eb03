// Clients that put, delete, get, scan and repeat what they did, at random moments, on few keys, so that they
// meet. Where so much is written and deleted almost any answer can be explained, so a few keys rest: all
// owners get a value, which from then on is only read. They judge nothing: all that they did and saw goes
// into the history.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/admin_reports.h"
#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_client.h"
#include "tools/simulation/world/number_ranges.h"
#include "tools/simulation/world/strikes.h"

namespace ringkv::simulation {

// The buckets beside the default one. In the spare one nothing is stored: changing it changes the ring. The
// user's is that of his own workload.
inline constexpr std::string_view kLwwBucket = "lww";
inline constexpr std::string_view kSpareBucket = "spare";
inline constexpr std::string_view kColdBucket = "cold";              // cold_keys.h
inline constexpr std::string_view kTypedBucket = "typed";            // update_load.h
inline constexpr std::string_view kConsistentBucket = "consistent";  // register_load.h
inline constexpr std::string_view kLocalBucket = "local";            // only in a run with sites
inline constexpr std::string_view kUserBucket = "user";

class Workload {
 public:
  struct Node {
    std::string name;
    std::vector<Address> addresses;
    bool is_spare = false;  // in the beginning no member
    std::string site = {};  // In a run with sites, requests have scopes, and each client stays in one site.
    uint32_t site_copies = 0;
  };
  struct Settings {
    std::vector<Node> nodes;
    std::function<bool(uint32_t node)> is_member;  // now
    std::function<bool(uint32_t node)> is_whole;   // now, or it doesn't serve
    uint32_t copies = 3;
    double operations_per_second = 50;
    uint32_t keys = 8;              // of each bucket; half of all operations meet on some of them
    bool user_bucket = false;       // made too, for others
    bool typed_bucket = false;      // the same
    std::string consistent_bucket;  // It is made too, unless it is empty.
    bool ordered = false;  // Half of the operations go to an ordered bucket, and some read its ranges.
    uint64_t seed = 0;
    std::optional<Numbers> only;  // of the operations; nothing: all
    const SimulatedCredentials* credentials = nullptr;
    std::vector<std::pair<std::string, std::string>> more_keys = {};  // with their buckets
  };

  Workload(World& world, SimulatedNetwork& network, History& history, Settings settings);

  // Makes the buckets, then goes on until quiesce().
  void start();
  void quiesce() { quiet_ = true; }
  bool ready() const {
    return buckets_made_ == 3U + settings_.user_bucket + settings_.typed_bucket + settings_.ordered +
                                !settings_.consistent_bucket.empty() + has_sites();
  }
  bool is_at_work() const { return ready() && !quiet_; }

  // The last word of the history, from all nodes but those named: every key by a read quorum through each
  // node, with what each replica holds, and how each node sees the others.
  void read_everything(const std::set<std::string>& absent);

  // The same for those alone that are asked; and before it a put of every key through each of them.
  void read_through(const std::vector<uint32_t>& nodes);
  void write_everything(const std::vector<uint32_t>& nodes);
  std::vector<std::pair<std::string, std::string>> keys() const;          // with their buckets
  std::vector<std::pair<std::string, std::string>> written_keys() const;  // without the resting ones

  // These two lend the clients to others. The client sends `request`. The history gets `operations` in its
  // place, and each of them has its reply.
  uint32_t any_client(Random& random) const;
  void submit_for(uint32_t client, ClientRequest request, std::vector<Operation> operations,
                  std::function<void(const Status&)> done);

  uint64_t under_way() const { return under_way_; }
  std::vector<std::string> client_names() const;
  const std::string& site_of_client(size_t client) const { return homes_[client]->site; }

  // By number, in order. What each does comes from a random source of its number: what is left out changes
  // nothing of what the others draw.
  const std::vector<Happening>& asked() const { return asked_; }

 private:
  struct Key {
    std::string bucket;
    std::string name;
  };
  // What one client has of one key from its last answer.
  struct Seen {
    std::string context;
    OperationIndex source = 0;
  };

  bool has_sites() const { return !settings_.nodes.front().site.empty(); }
  void add_client(const std::vector<Address>& nodes, bool route, uint32_t connections, const Node& home);
  void add_clients_of_many(uint32_t count, bool route);
  void note_scope(uint32_t client, Operation& operation) const;
  void create_bucket(uint32_t client, const BucketInfo& bucket);
  void schedule_next();
  void act();
  void act_now();
  void put(uint32_t client, const Key& key);
  void repeat(uint32_t client);
  void visit_resting_key(uint32_t client);
  std::optional<uint32_t> any_node_not_whole();
  void get(uint32_t client, const Key& key, bool values);
  void local_get(uint32_t client, const std::string& node, const Key& key);
  void scan(uint32_t client);
  void read_range(uint32_t client, ClientScan range, std::optional<OperationIndex> cursor_source);
  void on_range_page(uint32_t client, OperationIndex index);
  void change_ring(uint32_t client);
  void submit_ring_change(uint32_t client);
  OperationIndex invoke(uint32_t client, Operation operation);
  void complete(uint32_t client, OperationIndex index, ClientReply reply);
  void submit(uint32_t client, Operation operation);
  void on_reply(uint32_t client, OperationIndex index, ClientReply reply);
  void note_sightings(const Operation& operation);
  void learn(uint32_t client, OperationIndex index);

  void remark(uint32_t client, const std::string& message) const;

  uint32_t any_client() { return any_client(random_); }
  const std::string& any_node();
  AskedScope any_scope();
  uint32_t any_quorum(uint32_t client, const std::string& bucket, const AskedScope& scope);
  const Key& any_key();
  std::string new_value();
  Duration any_timeout();

  World& world_;
  SimulatedNetwork& network_;
  History& history_;
  const Settings settings_;
  SeededRandom moments_;
  SeededRandom random_;                                    // of the operation that is being made
  std::vector<std::unique_ptr<SimulatedClient>> clients_;  // first one for each node, that asks it alone
  std::vector<const Node*> homes_;                         // For each client, a node of its site.
  std::vector<Key> keys_;                                  // the resting ones last
  std::vector<Key> ordered_keys_;                          // They are also in `keys_`.
  std::set<std::string> at_rest_;                          // of those: all owners have acknowledged a value
  std::vector<std::map<std::pair<std::string, std::string>, Seen>> seen_;  // of each client
  std::vector<OperationIndex> writes_;                                     // answered with an operation id
  uint32_t buckets_made_ = 0;
  bool quiet_ = false;
  uint64_t last_number_ = 0;
  std::vector<Happening> asked_;
  uint64_t values_ = 0;
  uint64_t ring_changes_ = 0;
  uint64_t under_way_ = 0;
};

}  // namespace ringkv::simulation
