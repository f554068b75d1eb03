#include "ports/http/keys/group_sample_route.h"

#include <limits>
#include <set>

#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "client/api/json/json_entries.h"
#include "ports/http/keys/key_operations.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// Each scan's callback owns the sample.
struct GroupSample {
  static constexpr uint32_t kKeysOfScan = 100;
  static constexpr size_t kScansMax = 200;
  static constexpr std::chrono::seconds kSearchTime{2};  // No scan begins later.

  void scan(const std::string& after) const {
    call->submit({ClientScan{.bucket = bucket, .after = after, .limit = kKeysOfScan}, timeout},
                 [sample = *this](const ClientReply& reply) mutable { sample.on_page(reply); });
  }

  void on_page(const ClientReply& reply) {
    const auto* page = std::get_if<ScanPage>(&reply.body);
    if (page == nullptr) return call->respond(key_error_response(reply.status));
    // The scan has checked the caller's role, so the answer may now describe the bucket.
    const BucketDescription* described = ring() == nullptr ? nullptr : ring()->find_bucket(bucket);
    if (described == nullptr || !described->separator)
      return call->fail(
          invalid_argument("only an ordered bucket has groups; name one in the parameter bucket"));
    const auto prefix_of = [described](std::string_view key) {
      return std::string(key.substr(0, key.find(*described->separator) + 1));  // empty without a separator
    };
    for (const ScanEntry& entry : page->entries) {
      const std::string prefix = prefix_of(entry.key);
      if (prefix.empty() || prefixes.contains(prefix)) continue;
      if (prefixes.size() == limit) return respond(/*is_complete=*/false);
      prefixes.insert(prefix);
    }
    if (page->after.empty() || ++scans == kScansMax || clock.now() >= call->arrived_at + kSearchTime)
      return respond(page->after.empty());
    // All keys of a group have one token, so the rest of a known group can be skipped.
    const std::string position = from_base64(page->after).value_or("");
    const std::optional<StorageKeyParts> last = parse_storage_key(position);
    const bool skips =
        last && prefixes.contains(prefix_of(last->key)) && last->token < std::numeric_limits<Token>::max();
    scan(skips ? base64(position_before(last->token + 1)) : page->after);
  }

  void respond(bool is_complete) const {
    call->respond({.body = written_object([&](JsonWriter& out) {
                     out.field("groups").begin_array();
                     for (const std::string& prefix : prefixes) {
                       out.begin_object();
                       write_key_fields(out, prefix, "prefix");
                       out.end_object();
                     }
                     out.end_array();
                     out.field("complete").boolean(is_complete);
                   })});
  }

  HttpCallPtr call;
  PresentRing ring;
  const Clock& clock;
  std::string bucket = call->parameters.text("bucket").value_or("");
  size_t limit = call->parameters.number("limit", 1, 1'000).value_or(100);
  Duration timeout = call->timeout();
  std::set<std::string> prefixes = {};
  size_t scans = 0;
};

}  // namespace

void add_group_sample_route(HttpRoutes& routes, const PresentRing& ring, const Clock& clock) {
  routes.add({.method = "GET",
              .path = "/v1/groups",
              .role = Role::kRead,
              .parameters = {"limit", "bucket", "timeout"},
              .handle = [ring, &clock](const HttpCallPtr& call) {
                const GroupSample sample{call, ring, clock};
                if (!call->failed(call->parameters.status())) sample.scan("");
              }});
}

}  // namespace ringkv
