// Makes sure that no cluster exists before a node founds one.
//
// The members of a cluster dial a lost node's address at least every two seconds. The founder listens for
// them first. With --bootstrap, such a greeting makes the start fail. With --bootstrap-expect, it delays the
// founding, while the founder keeps asking the addresses of --join (gossip/founder_choice.h). A greeting with
// this node's own name rules the founding out, and the node remembers that in its data directory.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/log.h"
#include "base/time.h"
#include "gossip/founder_choice.h"
#include "gossip/greeting.h"
#include "node/peer/peer_links.h"

namespace ringkv {

struct FoundingRules {
  uint32_t nodes_expected = 0;  // Zero means --bootstrap, which asks no other node.
  Duration listen_for{};        // for members of an existing cluster
  Duration timeout{};           // for the expected nodes; zero: no limit
};

// True if a member of another cluster than `own` believes that one of its fellow members has this address.
bool claims_this_address(const PeerHello& hello, ClusterId own);
// True if a member of any cluster believes that its fellow member `name` has this address.
bool greets_as_member(const PeerHello& hello, const std::string& name);
// Returns a text that names the sender of such a greeting and the member that it expects.
std::string claim_text(const PeerHello& claim);

// Returns the error for a node that has founded a second cluster, or was about to. The message says how to
// rejoin the first.
Status second_cluster_error(const PeerHello& claim, const std::string& own_name, bool has_founded);

class Founder {
 public:
  struct Settings {
    PeerWelcome self;  // `self.cluster` is set if this node founded a cluster that was later disputed.
    FoundingRules rules;
    std::vector<Address> seeds;
    bool was_member = false;  // A member has greeted this node by its name before this start.
  };
  // An empty address tells the node to found the cluster. Any other address belongs to a member through which
  // the node should join.
  using Done = std::function<void(Result<Address>)>;

  // `done` is called once, from on_tick. It may destroy this object.
  Founder(PeerLinks& links, Log& log, Settings settings, Time now, Done done);
  ~Founder() { *alive_ = false; }
  Founder(const Founder&) = delete;
  Founder& operator=(const Founder&) = delete;

  void on_tick(Time now);
  Result<PeerWelcome> on_hello(const PeerHello& hello, Time now);

  // Returns the reason that the node gives when it refuses a request during the wait.
  std::string why_waiting() const;

 private:
  bool is_listening(Time now) const { return now < listens_until_; }
  bool may_found(Time now) const { return !was_member_ && !is_listening(now); }
  std::string advice_on_claim() const;
  void ask_seeds();
  void take_answers(Time now);
  void report_waiting(Time now);
  void finish(Result<Address> outcome);

  PeerLinks& links_;
  Log& log_;
  const Settings settings_;
  const Time started_at_;
  Done done_;

  Time listens_until_;
  Time ticked_at_;
  Status refusal_;
  bool was_member_ = settings_.was_member;
  std::string claim_;  // describes the latest claim to this address, while that claim delays the founding

  std::vector<SeedAnswer> answers_;
  bool asking_ = false;
  Time asks_at_{};
  FounderChoice choice_;
  std::optional<Status> seed_failure_;  // Set once all seeds were asked. OK if all have answered.

  std::string reported_;
  Time reported_at_;

  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
