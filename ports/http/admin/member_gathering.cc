#include "ports/http/admin/member_gathering.h"

#include <algorithm>

#include "base/requests/admin_requests.h"
#include "client/api/json/json_writer.h"

namespace ringkv {
namespace {

// With up to 200 members, the callers of one route cause at most 20 questions to members a second.
Duration freshness_among(size_t members) {
  return std::clamp<Duration>(std::chrono::milliseconds(50 * members), std::chrono::seconds(1),
                              std::chrono::seconds(10));
}

}  // namespace

void collect_replies(const HttpCall& call, const std::vector<std::string>& members,
                     const MemberQuestion& question, std::function<void(std::vector<ClientReply>)> done) {
  if (members.empty()) return done({});
  struct Collection {
    size_t awaited = 0;
    std::vector<ClientReply> replies;
    std::function<void(std::vector<ClientReply>)> done;
  };
  const auto collection = std::make_shared<Collection>(
      Collection{members.size(), std::vector<ClientReply>(members.size()), std::move(done)});
  for (size_t i = 0; i < members.size(); ++i) {
    call.submit({question(members[i]), kMemberPatience}, [collection, i](ClientReply reply) {
      collection->replies[i] = std::move(reply);
      if (--collection->awaited == 0) collection->done(std::move(collection->replies));
    });
  }
}

std::vector<std::string> member_names(const RingInfo& ring) {
  std::vector<std::string> names;
  for (const MemberInfo& member : ring.members) names.push_back(member.name);
  return names;
}

std::string with_unreachable(std::string_view document, const std::vector<Unanswered>& unanswered) {
  JsonWriter out;
  out.begin_object();
  out.fields_of(document);
  out.field("unreachable").begin_array();
  for (const Unanswered& one : unanswered) out.text(one.member);
  out.end_array();
  out.end_object();
  return out.take();
}

void SharedResponse::serve(const HttpCallPtr& call) {
  call->submit({ClientRing{}, kMemberPatience}, [this, call](ClientReply reply) {
    const Result<RingInfo> ring = result_from<RingInfo>(std::move(reply));
    if (!call->failed(ring.status())) serve_by_ring(call, *ring);
  });
}

void SharedResponse::serve_by_ring(const HttpCallPtr& call, const RingInfo& ring) {
  const Time now = clock_.now();
  if (const std::shared_ptr<Gathering> last = last_; last != nullptr && last->ring_digest == ring.digest) {
    if (!last->response) return last->waiting.push_back(call);
    if (now < last->begun + freshness_among(ring.members.size())) return call->respond(*last->response);
  }
  last_ = std::make_shared<Gathering>(Gathering{.begun = now, .ring_digest = ring.digest, .waiting = {call}});
  const auto gatherer = std::make_shared<HttpCall>();
  gatherer->caller = report_gatherer();
  gatherer->service = call->service;
  gather_(gatherer, member_names(ring), [gathering = last_](const HttpResponse& response) {
    gathering->response = response;
    for (const HttpCallPtr& waiting : std::exchange(gathering->waiting, {})) waiting->respond(response);
  });
}

}  // namespace ringkv
