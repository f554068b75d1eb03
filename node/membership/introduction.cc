#include "node/membership/introduction.h"

#include <chrono>
#include <utility>

namespace ringkv {
namespace {

// The node has to ask for its latest generation and greet again before the member can tell whether it is a
// copy. Over a long link with TLS, that doesn't fit into the time for one greeting.
constexpr Duration kSecondGreetingWithin = std::chrono::seconds(3);

}  // namespace

void Introduction::begin(const std::vector<NodeId>& members, size_t seeds, Time until, Done done) {
  done_ = std::move(done);
  until_ = until;
  waiting_ = {members.begin(), members.end()};
  seeds_waiting_ = seeds;
  look();
}

void Introduction::on_welcomed(NodeId member) {
  met_own_ = true;
  if (under_way()) welcomed_.insert(member);
  waiting_.erase(member);
  look();
}

void Introduction::on_failed(NodeId member) {
  if (behind_.contains(member)) return;  // it is greeted again at once
  waiting_.erase(member);
  look();
}

void Introduction::on_behind(NodeId member) {
  if (under_way()) behind_.insert(member);
}

void Introduction::on_found(NodeId member) {
  if (under_way() && !welcomed_.contains(member)) waiting_.insert(member);
}

void Introduction::on_seed(bool is_own) {
  if (seeds_waiting_ > 0) --seeds_waiting_;
  met_own_ = met_own_ || is_own;
  look();
}

void Introduction::on_foreign_seed(Status why) {
  foreign_ = std::move(why);
  on_seed(false);
}

void Introduction::look() {
  if (waiting_.empty() && seeds_waiting_ == 0 && ring_held_ >= ring_heard_)
    end(met_own_ ? Status() : foreign_);
}

void Introduction::end(Status status) {
  if (!under_way()) return;
  std::exchange(done_, nullptr)(std::move(status));
}

void Introduction::tick(Time now) {
  if (!under_way()) return;
  const bool awaits_second_greeting = std::any_of(
      behind_.begin(), behind_.end(), [this](NodeId member) { return waiting_.contains(member); });
  if (now >= (awaits_second_greeting ? until_ + kSecondGreetingWithin : until_)) return end({});
  look();
}

}  // namespace ringkv
