#include "tools/simulation/cut_off_sites.h"

#include <memory>
#include <utility>

#include "base/requests/update_codec.h"
#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kLookForReply = std::chrono::milliseconds(10);
constexpr Duration kUntilKnownDown = std::chrono::seconds(10);
constexpr const char* kSharedCounter = "cut-counter";
constexpr int kTriesWhileOverloaded = 50;
constexpr Duration kOverloadPause = std::chrono::milliseconds(200);

ClientPut local_write(const std::string& key, WriteChange change) {
  return {.bucket = std::string(kLocalBucket), .key = key, .change = std::move(change)};
}

std::string doomed_key(const SimulatedNode& node) { return cat("cut-doomed-", node.name()); }

}  // namespace

Machines CutOffSites::members() const {
  Machines members;
  for (const auto& node : ring_.nodes()) {
    if (ring_.is_there(*node)) members.push_back(node.get());
  }
  return members;
}

// The requests come once before the nodes have noticed the cut, and once after.
void CutOffSites::demand_service() {
  const Machines nodes = members();
  for (SimulatedNode* node : nodes) {
    ClientPut put = local_write(doomed_key(*node), PutValue{"doomed"});
    put.w = static_cast<uint32_t>(ring_.newest_ring()->preference_list(0).size());
    put.scope.scope = Scope::kGlobal;
    demand(*node, put);
  }
  SiteRun& sites = *ring_.sites();
  for (const SiteLayout::Site& site : sites.layout().sites) sites.links().cut_off(site.name);
  for (SimulatedNode* node : nodes) {
    if (demand(*node, local_write(doomed_key(*node), Delete()))) deleted_.push_back(doomed_key(*node));
    use(*node);
  }
  ring_.pass(kUntilKnownDown);
  for (SimulatedNode* node : nodes) use(*node);
  sites.links().heal_all();
}

void CutOffSites::use(SimulatedNode& node) {
  const std::string key = cat("cut-", ++rounds_);
  if (!demand(node, local_write(key, PutValue{key}))) return;
  written_.push_back(key);
  demand_values(node, key, {key});
  demand_values(node, doomed_key(node), {});
  if (!demand(node, local_write(kSharedCounter,
                                EncodedUpdate{encode_update({ringkv::Operation::increment()}, false)})))
    return;
  ++increments_;
  ring_.sightings().saw(sighting::kLocalWhileCutOff);
}

void CutOffSites::demand_all_writes() {
  for (SimulatedNode* node : members()) {
    for (const std::string& key : written_) demand_values(*node, key, {key});
    for (const std::string& key : deleted_) demand_values(*node, key, {});
    demand_values(*node, kSharedCounter, {cat(increments_)});
  }
}

void CutOffSites::demand_values(SimulatedNode& node, const std::string& key,
                                const std::vector<std::string>& values) {
  const std::optional<ClientReply> reply =
      demand(node, ClientGet{.bucket = std::string(kLocalBucket), .key = key});
  if (!reply) return;
  const std::vector<std::string>& found = std::get<GetResult>(reply->body).values;
  if (found == values) return;
  ring_.note(Violation{
      values.empty() ? "I2" : "I1",
      cat("around a cut between sites, ", node.name(), " finds ", found.empty() ? "nothing" : found.front(),
          " under ", key, ", not ", values.empty() ? "nothing" : values.front())});
}

// Some processes have tiny bounds, and refuse a request until earlier ones have given up on the other sites.
std::optional<ClientReply> CutOffSites::demand(SimulatedNode& node, const ClientRequest::Body& request) {
  Status status = unavailable("it doesn't serve");
  for (int tries = 0; tries < kTriesWhileOverloaded && node.serving() && !ring_.violation(); ++tries) {
    const auto reply = std::make_shared<std::optional<ClientReply>>();
    node.submit(request, "is asked around a cut between sites",
                [reply](const ClientReply& answer) { *reply = answer; });
    const Time give_up_at = ring_.now() + 2 * SimulatedNode::kAnsweredWithin;
    while (!*reply && ring_.now() < give_up_at && !ring_.violation()) ring_.pass(kLookForReply);
    status = *reply ? (*reply)->status : unavailable("it doesn't answer");
    if (status.ok()) return *reply;
    if (status.code() != StatusCode::kOverloaded) break;
    ring_.pass(kOverloadPause);
  }
  ring_.note(
      Violation{"L6", cat(node.name(), " fails a request around a cut between sites: ", status.to_string())});
  return std::nullopt;
}

}  // namespace ringkv::simulation
