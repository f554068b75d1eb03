#include "ports/redis/missing_databases.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/update_codec.h"
#include "base/ring/dropped_buckets.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/scripts/resp_programs.h"
#include "ports/slow/client_warnings.h"
#include "storage/typed/apply_update.h"

namespace ringkv {
namespace {

// The write that waits for it must still have time.
constexpr Duration kDatabaseCreatedWithin = std::chrono::seconds(3);

bool is_numbered_database(const std::string& bucket) {
  for (int64_t database = 1; database < kRespDatabases; ++database) {
    if (bucket == resp_bucket_of(database)) return true;
  }
  return false;
}

const std::string* bucket_of_data_request(const ClientRequest& request) {
  if (const auto* put = std::get_if<ClientPut>(&request.body)) return &put->bucket;
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return &get->bucket;
  const auto* scan = std::get_if<ClientScan>(&request.body);
  return scan == nullptr ? nullptr : &scan->bucket;
}

BucketInfo like_default_bucket(const RingDescription& ring, const std::string& name) {
  const BucketDescription& model = *ring.find_bucket("");
  return {.name = name,
          .r = model.read_quorum,
          .w = model.write_quorum,
          .ttl_ms = model.ttl_ms,
          .scope = model.is_local ? Scope::kLocal : Scope::kGlobal};
}

}  // namespace

bool resp_may_create_database(const RespSession& session, const std::string& bucket) {
  const RingDescription* ring = bucket.starts_with("db") ? session.port.settings.ring() : nullptr;
  return ring != nullptr && ring->find_bucket(bucket) == nullptr && is_numbered_database(bucket) &&
         session.caller->principal.has(Role::kAdmin) && !may_have_been_dropped(*ring, bucket);
}

bool MissingDatabases::holds_back(RespRequest& request) {
  const std::string* bucket = bucket_of_data_request(request.request);
  if (bucket == nullptr || request.has_awaited_bucket || !resp_may_create_database(session_, *bucket))
    return false;
  const auto* put = std::get_if<ClientPut>(&request.request.body);
  if (std::optional<ClientReply> empty =
          put != nullptr ? reply_without_write(*put) : empty_reply_to(request.request)) {
    empty_replies_.emplace(request.number, *std::move(empty));
    request.request.bucket_may_be_missing = true;
    return false;
  }
  if (writes_.empty()) {
    creating_ = *bucket;
    gives_up_at_ = session_.port.node.clock.now() + kDatabaseCreatedWithin + std::chrono::seconds(1);
    const ClientCreateBucket create{like_default_bucket(*session_.port.settings.ring(), creating_),
                                    /*unless_dropped=*/true};
    outbox_.push_front({kRequestOfCreation, {create, kDatabaseCreatedWithin}});
  }
  request.has_awaited_bucket = *bucket == creating_;
  writes_.push_back(std::move(request));
  return true;
}

// Whatever the outcome is, each write finds out for itself whether the bucket exists now.
void MissingDatabases::on_created(const ClientReply& reply) {
  if (reply.status.ok()) {
    session_.port.node.log.info(
        "node", cat("created the bucket ", creating_, " for the first write of the Redis client ",
                    session_.remote.address, ", with the settings of the default bucket"));
  } else if (reply.status.reason() != StatusReason::kBucketExists &&
             session_.port.settings.warnings != nullptr) {
    session_.port.settings.warnings->on_refused(
        {.command = cat("to create the bucket ", creating_), .cause = reply.status.message()});
  }
  for (RespRequest& write : std::exchange(writes_, {})) outbox_.push_back(std::move(write));
}

void MissingDatabases::check_time(Time now) {
  if (!writes_.empty() && now >= gives_up_at_)
    on_created({.status = unavailable("timed out without an answer")});
}

std::optional<ClientReply> MissingDatabases::replace(uint64_t request, const ClientReply& reply) {
  if (empty_replies_.empty()) return std::nullopt;
  auto empty = empty_replies_.extract(request);
  if (empty.empty() || reply.status.reason() != StatusReason::kNoSuchBucket) return std::nullopt;
  return std::move(empty.mapped());
}

// Only running a script shows whether it writes, or whether one of its commands is refused.
std::optional<ClientReply> MissingDatabases::reply_without_write(const ClientPut& put) const {
  const auto* encoded = std::get_if<EncodedUpdate>(&put.change);
  if (encoded == nullptr) return std::nullopt;
  const Result<Update> update = decode_update(encoded->bytes);
  const auto is_program = [](const Operation& operation) { return operation.kind == kProgramOperation; };
  if (!update.ok() || std::none_of(update->operations.begin(), update->operations.end(), is_program))
    return std::nullopt;
  const Result<AppliedUpdate> applied = apply_update(*update, {},
                                                     {.dot = {Actor{NodeId{1}, Boot{1}}, 1},
                                                      .time = 1,
                                                      .now_ms = session_.port.node.clock.wall_now() / 1000,
                                                      .programs = session_.port.settings.programs});
  if (!applied.ok()) return ClientReply{.status = applied.status()};
  if (applied->outcome.written) return std::nullopt;
  return ClientReply{.body = PutReceipt(), .outcome = encode_outcome(applied->outcome)};
}

ClientReply MissingDatabases::empty_reply_to(const ClientRequest& request) const {
  ClientReply reply;
  const auto* get = std::get_if<ClientGet>(&request.body);
  if (get == nullptr) {
    reply.body = ScanPage();
  } else {
    UpdateOutcome outcome{.now_ms = session_.port.node.clock.wall_now() / 1000};
    const Result<std::vector<Operation>> reads = decode_reads(get->reads);
    outcome.results.resize(reads.ok() ? reads->size() : 1);
    reply.body = ExistsAnswer{.read = std::make_shared<const UpdateOutcome>(std::move(outcome))};
  }
  return reply;
}

}  // namespace ringkv
