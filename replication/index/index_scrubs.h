// Runs the check of the indexes beside each scrub of the records, and adds its result to the scrub's report.
//
// This core does no I/O. All calls happen on the loop thread.
#pragma once

#include <map>
#include <optional>

#include "replication/coordinator/request_environment.h"
#include "replication/index/index_check.h"
#include "replication/protocol/arrival.h"

namespace ringkv {

class IndexScrubs final : public ProtocolCore {
 public:
  IndexScrubs(RequestEnvironment& environment, IndexCheck& check)
      : environment_(environment), check_(check) {}

  // Returns the arrival with which the scrub of the records must begin.
  Arrival begin(Arrival arrival);
  // Returns false if the answer is for another core.
  bool take(const ClientAnswer& answer, MessageOutbox& outbox);

  void tick(Moment moment, MessageOutbox& outbox) override;
  void fail_all(const Status& why, Time now, MessageOutbox& outbox) override;

 private:
  struct Scrub {
    Arrival arrival;
    uint64_t corrections_before = 0;
    std::optional<ClientReply> of_records = {};
  };

  // `unfinished` says why the check has not ended. It is empty if it has.
  void finish(RequestNumber number, std::string_view unfinished, MessageOutbox& outbox);

  RequestEnvironment& environment_;
  IndexCheck& check_;
  std::map<RequestNumber, Scrub> scrubs_;
};

}  // namespace ringkv
