// Asks the members of the cluster one question without blocking, and lets all callers of a route share the
// resulting document.
//
// All calls happen on the loop thread. A callback may run from within the call that takes it.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "base/time.h"
#include "client/api/calls/reply_result.h"
#include "ports/http/http_call.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

// How long a report waits for a member.
inline constexpr Duration kMemberPatience = std::chrono::seconds(1);

// Returns the Caller for the requests that gather a shared report. Such a report must not depend on the
// rights of the client that asked first. It must never hold a key or a value.
inline Caller report_gatherer() { return {.principal = {"this node", Role::kMonitor}}; }

// Makes the request for the member of that name.
using MemberQuestion = std::function<ClientRequest::Body(const std::string& member)>;

// Asks all of `members` at once. `done` gets their replies in the same order, after at most kMemberPatience.
void collect_replies(const HttpCall& call, const std::vector<std::string>& members,
                     const MemberQuestion& question, std::function<void(std::vector<ClientReply>)> done);

// Like collect_replies(), for replies that hold a Report.
template <class Report>
void ask_members(const HttpCall& call, const std::vector<std::string>& members,
                 const MemberQuestion& question, std::function<void(Asked<Report>)> done) {
  collect_replies(call, members, question,
                  [members, done = std::move(done)](std::vector<ClientReply> replies) {
                    Asked<Report> asked;
                    for (size_t i = 0; i < members.size(); ++i)
                      add_reply(members[i], std::move(replies[i]), asked);
                    done(std::move(asked));
                  });
}

std::vector<std::string> member_names(const RingInfo& ring);

// Adds the field `unreachable` to a JSON object.
std::string with_unreachable(std::string_view document, const std::vector<Unanswered>& unanswered);

// Returns a response with `document` and the names of the members that gave no answer. As in kvctl, the
// result is an error only if no member answered.
template <class Report>
HttpResponse response_of_members(const Asked<Report>& asked, std::string_view document) {
  if (!asked.answers.empty() || asked.unanswered.empty())
    return {.body = with_unreachable(document, asked.unanswered)};
  const Unanswered& first = asked.unanswered.front();
  return error_response(Status(first.why.code(), reason_of(first)));
}

// Caches the response of one route. The response is gathered at most once a second, however many callers ask
// for it, and less often in a large cluster. A change of this node's ring discards the response, so a caller
// never sees an older ring than the node has.
//
// This object must outlive the calls that are passed to serve().
class SharedResponse {
 public:
  using Respond = std::function<void(const HttpResponse&)>;
  // This function queries `members`, which are all members of the ring. It submits its requests through
  // `call`, whose caller is report_gatherer(). It must call `respond` exactly once, and must not respond to
  // `call` itself.
  using Gather =
      std::function<void(const HttpCallPtr& call, const std::vector<std::string>& members, Respond respond)>;

  SharedResponse(const Clock& clock, Gather gather) : clock_(clock), gather_(std::move(gather)) {}

  // Responds with the cached response if that is fresh or is still being gathered. Otherwise gathers a new
  // one.
  void serve(const HttpCallPtr& call);
  // Discards the cached response, so that the next call gathers a new one.
  void forget() { last_.reset(); }

 private:
  struct Gathering {
    Time begun;
    std::string ring_digest;
    std::optional<HttpResponse> response = {};
    std::vector<HttpCallPtr> waiting = {};
  };

  void serve_by_ring(const HttpCallPtr& call, const RingInfo& ring);

  const Clock& clock_;
  const Gather gather_;
  std::shared_ptr<Gathering> last_;  // shared with the callback, which may come after forget()
};

}  // namespace ringkv
