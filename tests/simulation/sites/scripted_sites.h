// Scripted nodes in several sites, whose key is in a local bucket unless the scenario chooses another.
//
// Each put writes a number that is larger than the last. A value is owed once its put was acknowledged, or a
// confirmed get has shown it. Every later read must show that value or a newer one, so a scenario reads only
// in a scope that promises this.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "tests/simulation/support/scripted_nodes.h"

namespace ringkv::simulation {

inline BucketInfo local_bucket(uint32_t r = 0, uint32_t w = 0) {
  return {.name = "carts", .r = r, .w = w, .scope = Scope::kLocal};
}
inline BucketInfo global_bucket() { return {.name = "carts"}; }

class ScriptedSites : public ScriptedNodes {
 public:
  static constexpr Duration kTimeout = std::chrono::seconds(2);

  // The nodes keep no hints, unless `adjust` gives them a budget. A hint would carry a write to the owners
  // that are to miss it.
  explicit ScriptedSites(const Layout& layout) : ScriptedNodes(without_hints(layout)) {}
  ScriptedSites(const std::string& members, const std::string& owners,
                const BucketInfo& bucket = local_bucket())
      : ScriptedSites(Layout{members, owners, bucket}) {}

  // ---- Calls. The first node of the group is asked, and the call's messages to nodes outside it are lost.

  ClientReply ask_within(const std::string& group, const ClientRequest::Body& request,
                         const LetterFilter& lost = nullptr) {
    const Time deadline = world().events.now() + kTimeout;
    mail.open({.rounds = group, .hold = lost});
    ClientReply reply = ask_at(group.front(), request, kTimeout);
    // An answered put keeps sending until its deadline.
    pass(deadline + kStep - world().events.now());
    mail.close();
    mail.lose_held();
    return reply;
  }

  ClientPut next_put(std::optional<Scope> scope = {}) {
    return {.bucket = bucket(), .key = kKey, .change = PutValue{cat(++written_)}, .scope = {scope}};
  }
  Status put(const std::string& group, std::optional<Scope> scope = {}) {
    Status status = ask_within(group, next_put(scope)).status;
    if (status.ok()) owed_ = written_;
    return status;
  }

  ClientGet get_of_key(std::optional<Scope> scope = {}) const {
    return {.bucket = bucket(), .key = kKey, .scope = {scope}};
  }
  void note_get(const std::string& reader, const ClientReply& reply) {
    const auto* result = std::get_if<GetResult>(&reply.body);
    if (result == nullptr) return;
    uint64_t newest = 0;
    for (const std::string& value : result->values) newest = std::max<uint64_t>(newest, std::stoull(value));
    if (newest < owed_) note_violation(cat(reader, " has missed value ", owed_));
    if (!result->unconfirmed) owed_ = std::max(owed_, newest);
  }
  Status get(const std::string& group, const LetterFilter& lost = nullptr) {
    const ClientReply reply = ask_within(group, get_of_key(), lost);
    note_get(cat("a get from the nodes ", group), reply);
    return reply.status;
  }

  // These two may fail. The violation shows whether they were right to succeed.
  void try_to_put(const std::string& group) { static_cast<void>(put(group)); }
  void try_to_get(const std::string& group) { static_cast<void>(get(group)); }

  // Exports the bucket as a backup does. Returns why the export is degraded, or an empty text.
  std::string back_up(char name) {
    const ExportRange range{.last_token = std::numeric_limits<uint64_t>::max(), .all_acknowledged = true};
    const ClientReply reply = ask_at(name, ClientScan{bucket(), "", "", 10, true, range});
    if (!reply.status.ok()) return reply.status.to_string();
    const ExportPage page = *decode_export_page(std::get<EncodedExport>(reply.body).bytes);
    EXPECT_EQ(page.after, "");
    if (page.degraded.empty() && page.keys.empty() && owed_ > 0)
      note_violation(cat("a complete backup from n", name, " lacks the key"));
    return page.degraded;
  }

  // Returns the first broken promise, or an empty text.
  const std::string& violation() const { return violation_; }
  void note_violation(std::string what) {
    if (violation_.empty()) violation_ = std::move(what);
  }

  // ---- The ring

  // Lets a change go as far as it can. The former owners keep their copies.
  void try_to_move() {
    run({.anti_entropy = all(), .hold = of_type(FrameType::kRangesOffered)}, std::chrono::seconds(30));
    mail.lose_held();
  }
  bool is_moving() { return ring_at('1').description().change.has_value(); }
  void begin_leave(const std::string& group, bool force = false) {
    std::vector<PlanStep> steps;
    for (const char name : group) steps.emplace_back(PlanLeave{at(name).name(), force});
    begin_plan(std::move(steps));
  }
  // The group must be isolated.
  void declare_lost(const std::string& group) {
    ClientForceRing force{.apply = true};
    for (const char name : group) force.lost.push_back(at(name).name());
    pass(std::chrono::seconds(20));
    EXPECT_EQ(ask_at('1', force).status, Status());
    pass(std::chrono::seconds(5));
  }

 private:
  static Layout without_hints(Layout layout) {
    layout.adjust = [adjust = layout.adjust](SimulatedNode::Settings& settings) {
      settings.hint_budget_bytes = 1;
      if (adjust) adjust(settings);
    };
    return layout;
  }

  uint64_t written_ = 0;
  uint64_t owed_ = 0;
  std::string violation_;
};

}  // namespace ringkv::simulation
