#include "client/api/admin/scrub_follower.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

// The damage that has been found matters more than the reason for the end.
ClientReply unfinished(ScrubReport report, std::string_view why) {
  report.share_done.reset();
  report.problems.push_back(cat("the scrub didn't finish: ", why));
  return {.body = std::move(report)};
}

}  // namespace

// An id of zero would ask for the whole scrub in one request.
ScrubFollower::ScrubFollower(std::string node, uint64_t id, std::optional<Duration> timeout)
    : request_{.node = std::move(node), .id = id | 1}, patience_(timeout) {}

ClientRequest ScrubFollower::next_request(Duration now) const {
  constexpr Duration kRequestMin = std::chrono::milliseconds(100);
  constexpr Duration kRequestMax = std::chrono::hours(24);
  return {request_, std::clamp(patience_.left(now), kRequestMin, kRequestMax)};
}

std::optional<ClientReply> ScrubFollower::on_reply(ClientReply reply, Duration now) {
  // The member has restarted, so its scrub begins again. What it had found may have been mended since.
  if (reply.status.code() == StatusCode::kNotFound && std::exchange(request_.continues, false)) {
    if (progress_.problems.empty()) return std::nullopt;
    return unfinished(progress_, "the member has reopened its store");
  }
  if (!reply.status.ok() && !progress_.problems.empty()) return unfinished(progress_, reply.status.message());
  const auto* report = get_body_if<ScrubReport>(&reply.body);
  if (report == nullptr || !report->share_done) return reply;
  progress_ = *report;
  request_.continues = true;
  patience_.note(static_cast<double>(report->partitions + report->bytes_read), now);
  return patience_.left(now) > Duration() ? std::nullopt : std::optional(give_up());
}

ClientReply ScrubFollower::give_up() const {
  const std::string why =
      cat("timed out: ", static_cast<int>(100 * progress_.share_done.value_or(0)),
          "% of the records were scrubbed; ",
          patience_.has_timeout() ? "give it a longer --timeout, or none"
                                  : "there was no progress for 10 minutes, so see `kvctl tasks`");
  if (progress_.problems.empty()) return {.status = unavailable(why)};
  return unfinished(progress_, why);
}

}  // namespace ringkv
