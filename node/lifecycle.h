// The state of a node between its start and its end. It answers whether the node serves requests, talks to
// the other members, or may open its store again.
//
// The phase follows the store. Two facts hold beside any phase, and never change back. A node is *stopping*
// once its host has asked it to stop. It has *ended* once its start has failed, or it is no member any more.
//
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

class Lifecycle {
 public:
  enum class Phase : uint8_t {
    kNew,
    kEntering,  // The node finds or joins its cluster.
    kOpening,   // A worker opens the store.
    kClosed,    // No store is open or being opened.
    kGreeting,  // The store is open, and the node introduces its new boot to the members.
    kServing,
    kFailed  // The store has failed, and waits to be opened again.
  };

  // refusal() builds its message from these facts, which the node's other parts know.
  struct Circumstances {
    std::string_view name;
    std::string disk_failure;  // the last one, without users' keys
    bool is_out_of_space = false;
    std::string why_entry_waits;
  };

  void on_started() { go({Phase::kNew}, Phase::kEntering); }
  void on_open_begun();
  void on_open_ended() { go({Phase::kOpening}, Phase::kClosed); }
  void on_life_begun() { go({Phase::kClosed}, Phase::kGreeting); }
  void on_greeted();
  void on_life_failed() { go({Phase::kGreeting, Phase::kServing, Phase::kFailed}, Phase::kFailed); }
  void on_stop_begun() { is_stopping_ = true; }
  void on_ended(Status why);

  Phase phase() const { return phase_; }
  bool is_stopping() const { return is_stopping_; }
  bool has_ended() const { return !end_.ok(); }
  const Status& end() const { return end_; }

  // A stopping node still serves the requests that it has accepted.
  bool serves() const { return phase_ == Phase::kServing && !has_ended(); }
  bool takes_new_work() const { return serves() && !is_stopping_; }
  bool talks_to_members() const {
    return (phase_ == Phase::kGreeting || phase_ == Phase::kServing) && !has_ended();
  }
  bool may_reopen() const {
    return (phase_ == Phase::kClosed || phase_ == Phase::kFailed) && !is_stopping_ && !has_ended();
  }

  // Returns the status for a request that the node doesn't take.
  Status refusal(const Circumstances& node) const;

 private:
  void go(std::initializer_list<Phase> from, Phase to);
  std::string why_not_serving(const Circumstances& node) const;

  Phase phase_ = Phase::kNew;
  bool has_been_greeted_ = false;  // in any boot
  bool is_stopping_ = false;
  Status end_;
};

}  // namespace ringkv
