#include "node/node_requests.h"

#include <functional>
#include <type_traits>
#include <utility>

#include "base/plants.h"
#include "base/requests/admin_requests.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/request_kinds.h"
#include "base/requests/security_requests.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kOpenedWithin = std::chrono::seconds(5);

template <class Request>
constexpr bool kIsRead = std::is_same_v<Request, ClientGet> || std::is_same_v<Request, ClientScan>;

// A wait is not among these, because its reads are routed as requests of their own.
bool reads_or_writes_keys(const ClientRequest& request) {
  return std::holds_alternative<ClientPut>(request.body) || std::holds_alternative<ClientGet>(request.body) ||
         std::holds_alternative<ClientScan>(request.body) || holds_body<ClientCut>(request.body);
}

std::string subject_of(const ClientGet& get) { return cat("key ", display_key(get.key)); }
std::string subject_of(const ClientScan&) { return "the page"; }

// Each returns the name of the bucket that must exist for the request.
const std::string& bucket_needed_by(const ClientChangeBucket& request) { return request.name; }
const std::string& bucket_needed_by(const ClientDropBucket& request) { return request.name; }
template <class Request>
  requires std::is_same_v<decltype(Request::bucket), std::string>
const std::string& bucket_needed_by(const Request& request) {
  return request.bucket;
}

template <class Request>
constexpr bool kNamesBucket = requires(const Request& request) { bucket_needed_by(request); };

// Returns an empty name if the ring has all the buckets that the request needs.
template <class Request>
std::string_view missing_bucket_of(const Request& request, const RingDescription& ring) {
  if constexpr (std::is_same_v<Request, ClientPut>) {
    for (const EncodedEntry& entry : atomic_entries(request)) {
      if (ring.find_bucket(entry.bucket) == nullptr) return entry.bucket;
    }
  }
  const std::string_view bucket = bucket_needed_by(request);
  return ring.find_bucket(bucket) == nullptr ? bucket : std::string_view();
}

// Says what the request needs and the ring lacks, such as "bucket 'b'". It is empty if nothing is missing.
template <class Request>
std::string missing_from(const RingDescription& ring, const Request& request) {
  if (const std::string_view bucket = missing_bucket_of(request, ring); !bucket.empty())
    return "bucket " + display_key(bucket);
  if constexpr (std::is_same_v<Request, ClientScan>) {
    if (!request.index.name.empty() &&
        ring.find_bucket(request.bucket)->find_index(request.index.name) == nullptr)
      return "index " + display_key(request.index.name);
  }
  return {};
}

template <class Request>
size_t bytes_held_by(const Request& request) {
  size_t bytes = bucket_needed_by(request).size();
  if constexpr (requires { request.key.size(); }) bytes += request.key.size();
  if constexpr (requires { bytes_of(request); }) bytes = bytes_of(request);
  return bytes;
}

bool is_ready_for(const ClientPut& put, const RingDescription& ring) {
  const char* feature = put.traits().feature;
  if (planted(Plant::kUpdateWithoutFeature)) feature = nullptr;
  return ring.open && (feature == nullptr || ring.features.contains(feature));
}

}  // namespace

NodeRequests::NodeRequests(Environment& environment, Life& life, ClusterMember& member, Doors& doors,
                           AdminService::Parts parts, FirstMembers first_members)
    : environment_(environment),
      life_(life),
      member_(member),
      name_(parts.name),
      replies_(doors, life),
      admin_(environment, life, member, doors, std::move(parts), first_members),
      waits_(environment.clock, life, doors, std::bind_front(&NodeRequests::route, this)),
      first_members_(first_members) {}

void NodeRequests::route(const Requester& requester, ClientRequest&& request) {
  bool has_waited = request.arrived_at.has_value();
  if (planted(Plant::kIgnoreSocketWait)) has_waited = false;
  const Time deadline = (has_waited ? *request.arrived_at : environment_.clock.now()) + request.timeout;
  // Nearly every put and get has nothing to wait for. It skips the steps below, each of which would move it.
  const RingDescription& ring = life_.ring().description();
  auto* put = std::get_if<ClientPut>(&request.body);
  if (put != nullptr && !put->is_atomic() && !put->is_run() && is_ready_for(*put, ring) &&
      ring.find_bucket(put->bucket) != nullptr)
    return life_.on_request(life_.arrival(requester, deadline), std::move(*put));
  auto* get = std::get_if<ClientGet>(&request.body);
  if (get != nullptr && !get->entries.empty()) {
    if (Status status = check_entry_names(*get); !status.ok())
      return replies_.answer(requester, std::move(status));
  }
  if (get != nullptr && ring.open && ring.find_bucket(get->bucket) != nullptr)
    return life_.on_request(life_.arrival(requester, deadline), std::move(*get));
  if (first_members_.lacks_majority(ring) && reads_or_writes_keys(request)) {
    Status why = unavailable(cat(name_, " serves no keys yet: ", lack_of_majority_text(ring)));
    return put != nullptr ? replies_.refuse_put(requester, std::move(why))
                          : replies_.answer(requester, std::move(why));
  }
  // AdminService forwards a fault itself, after checking that this node takes faults at all. It never
  // forwards a client's request about security.
  const bool stays = holds_body<ClientFault>(request.body) || holds_body<ClientSecurity>(request.body);
  const std::string* target = stays ? nullptr : target_of(request);
  if (target != nullptr && *target != name_) return hand_over(requester, std::move(request), deadline);
  auto* scan = std::get_if<ClientScan>(&request.body);
  // The cut's own ring says which buckets exist.
  if (scan != nullptr && scan->reads_cut())
    return life_.on_cut_request(life_.arrival(requester, deadline), std::move(*scan));
  visit_body(
      [&]<class Request>(Request& body) {
        if constexpr (Request::kTraits.served_by == ServedBy::kWatches) {
          waits_.serve(requester, request);
        } else {
          serve(requester, std::move(body), deadline);
        }
      },
      request.body);
}

template <class Request>
void NodeRequests::serve(const Requester& requester, Request request, Time deadline) {
  if constexpr (kNamesBucket<Request>) {
    const RingDescription& ring = life_.ring().description();
    bool may_exist_elsewhere = !missing_from(ring, request).empty() && ring.members.size() > 1;
    if (planted(Plant::kDenyBucketUnasked)) may_exist_elsewhere = false;
    if (may_exist_elsewhere) return look_for_bucket(requester, std::move(request), deadline);
  }
  serve_by_present_ring(requester, std::move(request), deadline);
}

// The bucket or index may have been created through another member a moment ago. Once that call has returned,
// a majority of the voters has the ring with it, and a roll call brings that ring here.
template <class Request>
void NodeRequests::look_for_bucket(const Requester& requester, Request request, Time deadline) {
  const size_t bytes = bytes_held_by(request);
  auto done = [this, requester, request = std::move(request), deadline,
               ring = EpochGate::order_of(life_.ring())](const Status& status) mutable {
    // Every new ring ends a roll call, though there may be a still later one.
    if (status.ok() && ring != EpochGate::order_of(life_.ring()))
      return serve(requester, std::move(request), deadline);
    if (status.ok()) return serve_by_present_ring(requester, std::move(request), deadline);
    Status why(status.code(), cat(name_, " knows no ", missing_from(life_.ring().description(), request),
                                  ", and a majority of the voters must confirm that there is none (",
                                  status.message(), "); see `kvctl status`"));
    if (std::is_same_v<Request, ClientPut>) return replies_.refuse_put(requester, std::move(why));
    replies_.answer(requester, std::move(why));
  };
  call_roll({bytes, deadline, std::move(done)});
}

void NodeRequests::call_roll(RollCall::Read read) {
  if (const std::string missing = member_.lacking_voters(); !missing.empty())
    return read.done(unavailable(cat("these can't be reached: ", missing)));
  member_.call_roll(std::move(read));
}

template <class Request>
void NodeRequests::serve_by_present_ring(const Requester& requester, Request request, Time deadline) {
  if constexpr (std::is_same_v<Request, ClientCut>) {
    if (life_.ring().description().open || request.action != ClientCut::Action::kTake)
      return admin_.serve(requester, request, deadline);
    // As for a first read, the voters must confirm that no later ring has data.
    call_roll({0, deadline, [this, requester, deadline](const Status& status) {
                 status.ok() ? admin_.serve(requester, ClientCut(), deadline)
                             : replies_.answer(requester, status);
               }});
  } else if constexpr (Request::kTraits.served_by == ServedBy::kAdmin) {
    admin_.serve(requester, request, deadline);
  } else if constexpr (std::is_same_v<Request, ClientPut>) {
    take_put(requester, std::move(request), deadline);
  } else {
    if constexpr (kIsRead<Request>) {
      if (!life_.ring().description().open) return take_first_read(requester, std::move(request), deadline);
    }
    life_.on_request(life_.arrival(requester, deadline), std::move(request));
  }
}

void NodeRequests::hand_over(const Requester& requester, ClientRequest&& request, Time deadline) {
  const std::string& target = *target_of(request);
  const Member* other = life_.ring().description().find_member(target);
  if (other == nullptr &&
      (std::holds_alternative<ClientScan>(request.body) || holds_body<ClientCut>(request.body))) {
    const Status why = unavailable(cat(display_key(target), " is no member, so it keeps no moment"));
    return replies_.answer(requester, why.with_reason(StatusReason::kCutLost));
  }
  if (other == nullptr)
    return replies_.answer(requester,
                           invalid_argument(cat("no member of the cluster is named ", display_key(target))));
  life_.forward(life_.arrival(requester, deadline), {.body = std::move(request.body), .timeout = {}},
                other->node);
}

void NodeRequests::take_put(const Requester& requester, ClientPut put, Time deadline) {
  if (is_ready_for(put, life_.ring().description()))
    return life_.on_request(life_.arrival(requester, deadline), std::move(put));
  if (Status status = first_puts_.add({requester, std::move(put), deadline}); !status.ok())
    return replies_.refuse_put(requester, std::move(status));
  open_ring();
}

// Each answer may admit another request.
void NodeRequests::refuse_waiting(std::string_view reason) {
  while (!first_puts_.empty()) refuse_first_puts(first_puts_.take(), reason);
}

// If a founder acknowledged a put before the others have joined, its disk would be the only copy.
// Like every change of the ring, this one also adds the standard features.
void NodeRequests::open_ring() {
  if (first_puts_.empty() || opening_ring_ || lacks_members()) return;
  if (life_.ring().description().open) {
    if (const Status voters = member_.check_voters_reachable(); !voters.ok())
      return refuse_first_puts(first_puts_.take(), voters.message());
  }
  opening_ring_ = true;
  member_.change_ring(opened(), environment_.clock.now() + kOpenedWithin, [this](const Status& status) {
    opening_ring_ = false;
    if (!status.ok()) refuse_first_puts(first_puts_.take(), status.message());
  });
}

void NodeRequests::refuse_first_puts(const std::deque<FirstPuts::Waiting>& puts, std::string_view reason) {
  if (puts.empty()) return;
  const RingDescription& ring = life_.ring().description();
  std::string need = "the first put into a new cluster needs a majority of the voters";
  if (ring.open) {
    need = "a majority of the voters must first record the cluster's upgrade in the ring";
  } else if (lacks_members()) {
    need = cat("the cluster accepts its first put when ", first_members_.expected,
               " nodes have joined (--bootstrap-expect), and it has ", ring.members.size());
  }
  for (const FirstPuts::Waiting& waiting : puts) {
    replies_.refuse_put(waiting.requester, unavailable(cat("key ", display_key(waiting.put.key),
                                                           " was not stored: ", need, " (", reason, ")")));
  }
}

template <class Request>
void NodeRequests::take_first_read(const Requester& requester, Request request, Time deadline) {
  const size_t bytes = bytes_of(request);
  auto done = [this, requester, request = std::move(request), deadline](const Status& status) mutable {
    if (status.ok()) return life_.on_request(life_.arrival(requester, deadline), std::move(request));
    replies_.answer(
        requester,
        {status.code(), cat(subject_of(request), " was not read: ", name_,
                            " knows of no put into this cluster yet, and a majority of the voters must "
                            "confirm that (",
                            status.message(), "); see `kvctl status`")});
  };
  call_roll({bytes, deadline, std::move(done)});
}

void NodeRequests::on_ring() {
  const auto is_ready = [this](const FirstPuts::Waiting& one) {
    return is_ready_for(one.put, life_.ring().description());
  };
  for (FirstPuts::Waiting& waiting : first_puts_.take_if(is_ready))
    life_.on_request(life_.arrival(waiting.requester, waiting.deadline), std::move(waiting.put));
}

void NodeRequests::on_tick(Time now) {
  admin_.on_tick(now);
  if (first_puts_.empty()) return;
  refuse_first_puts(first_puts_.take_expired(now), "timed out");
  open_ring();
}

}  // namespace ringkv
