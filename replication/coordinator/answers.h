// What the record of a finished get comes to, for each kind of question. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "replication/coordinator/put_copies.h"
#include "replication/coordinator/reads/get_request.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

// Which owners have acknowledged a put, and who keeps hints for others.
PutReceipt receipt(const RingView& view, const std::vector<NodeId>& acknowledged_by, bool synced,
                   const std::vector<PutCopies::Hint>& hints = {});

// When the first of the record's live values expires, in ms since 1970. Returns 0 if none does.
uint64_t first_expiry_of(const Record& record, uint64_t now_ms);
// When the last of them expires. Returns 0 if one of them never does, or if there is none.
uint64_t last_expiry_of(const Record& record, uint64_t now_ms);

// What a finished get comes to; UNKNOWN_OUTCOME where a retried put isn't found, or not on enough owners.
// What the ring says of it (epoch) is filled in.
ClientReply get_reply(const GetRequest& get, const RingView& view, bool confirmed, uint64_t now_ms);

// Returns ForClient::reads.
std::string reads_of(const ClientGet& get);

// The answer to a get or an exists that shows the join of the record's siblings. `result` has the fields that
// don't follow from the value. If there is an excerpt, it is used instead of the record.
ClientReply joined_reply(const GetRequest::Question& question, const Record& record, std::string_view excerpt,
                         GetResult result, uint64_t now_ms);

// The answer to any get or exists of a client outside consistent buckets. The arguments are as above.
ClientReply client_reply(const GetRequest::Question& question, const Record& record, std::string_view excerpt,
                         GetResult result, uint64_t now_ms);

std::string watch_cursor(const Place& place, const Record& record, uint64_t now_ms);

// A read that fails has read nothing; but to say so of a put that was tried before would be a lie.
ClientReply get_failure(const GetRequest::Question& question, Status status);

}  // namespace ringkv
