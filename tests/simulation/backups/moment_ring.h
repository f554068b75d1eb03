// Whole nodes for scenarios that take cuts and back them up. n5 is the keeper, unless a scenario names
// another.
//
// It adds labels that name the receiver: "hold n1", "release n1", "write n1" and "anti-entropy n1".
#pragma once

#include <algorithm>
#include <array>
#include <string>

#include "client/api/calls/reply_result.h"
#include "tests/simulation/atomic/atomic_ring.h"
#include "tools/simulation/consistent/backups/simulated_backup.h"

namespace ringkv::simulation {

inline Status copy_rest(ScriptedNodes& ring, char asked, SimulatedBackup& copy) {
  Status status;
  while (status.ok() && !copy.is_finished()) status = copy.take(ring.ask_at(asked, copy.next_export()));
  return status;
}

class MomentRing : public AtomicRing {
 protected:
  // A few messages and commits take this long. The keeper waits five times as long for a hold.
  static constexpr Duration kInstant = std::chrono::milliseconds(40);
  static constexpr const char* kAtFirst = "g/a=10 g/b=10";

  // Notes are keys of the default bucket.
  static ClientPut note(const std::string& key, uint32_t w = 0) {
    return {.key = key, .change = PutValue{"v"}, .w = w};
  }
  Call begin_put(char node, ClientPut put) {
    put.operation = {++puts_, 2};
    return submit(node, put);
  }

  // ---- Cuts

  Call begin_cut(char keeper = '5') {
    Call call = submit(keeper, ClientCut());
    pass(kInstant);
    return call;
  }
  CutReport cut_of(const Call& call) {
    const Result<CutReport> report = result_from<CutReport>(reply_to(call));
    EXPECT_EQ(report.status(), Status());
    return report.ok() ? *report : CutReport();
  }
  CutReport take_cut(char keeper = '5') { return cut_of(begin_cut(keeper)); }
  CutReport take_next_cut() {
    pass(backup::kCutTryPause);
    return take_cut();
  }
  static std::string members_of(const CutReport& cut) {
    std::string members;
    for (const SurveyedMember& member : cut.survey.members) {
      if (member.up) members += member.name.back();
    }
    std::sort(members.begin(), members.end());
    return members;
  }
  std::string nodes_with_pins() {
    std::string nodes = all();
    std::erase_if(nodes,
                  [this](char name) { return !at(name).running() || at(name).life()->pins().size() == 0; });
    return nodes;
  }

  // ---- Backups. n4 forwards their exports.

  SimulatedBackup back_up(const CutReport& cut, const SimulatedBackup* parent = nullptr) {
    SimulatedBackup copy(cut, {.parent = parent});
    EXPECT_EQ(copy_rest(*this, '4', copy), Status());
    return copy;
  }
  // The backup has read g/a, and not yet g/b.
  SimulatedBackup back_up_half(const CutReport& cut) {
    SimulatedBackup copy(cut, {.bucket = "bank", .page_keys = 1});
    EXPECT_EQ(copy.take(ask_at('4', copy.next_export())), Status());
    EXPECT_EQ(copy.keys().size(), 1U);
    return copy;
  }
  static std::string text_in(const SimulatedBackup& copy) {
    std::string text;
    for (const auto& [name, key] : copy.keys())
      text += cat(text.empty() ? "" : " ", name.second, "=", key.whole.siblings.front().value);
    return text;
  }
  std::string text_in(const CutReport& cut) { return text_in(back_up(cut)); }

  // Returns an owner of the group g that is not its proposer.
  char follower() { return proposer().name() == "n1" ? '2' : '1'; }
  // Returns the sender of the last proposal that was labelled.
  char last_proposer() const { return last_proposer_; }

 private:
  std::string label_of(const SimulatedNetwork::Way& way, const Frame& frame) override {
    const FrameType type = frame.type;
    if (type == FrameType::kRegisterAccept) last_proposer_ = way.from.back();
    if (type == FrameType::kRegisterAccept || type == FrameType::kReplicaPut) return cat("write ", way.to);
    if (type >= FrameType::kRoundCompare && type <= FrameType::kRangesTaken)
      return cat("anti-entropy ", way.to);
    if (type != FrameType::kPinRequest) return AtomicRing::label_of(way, frame);
    constexpr std::array kSteps = {"hold ", "release ", "renew ", "drop "};
    const PinStep step = std::get<PinRequest>(PeerCodec().decode(frame, "", Time())->message).step;
    return cat(kSteps.at(static_cast<size_t>(step)), way.to);
  }

  uint64_t puts_ = 0;
  char last_proposer_ = 0;
};

}  // namespace ringkv::simulation
