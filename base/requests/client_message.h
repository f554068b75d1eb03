// What clients ask and what nodes answer: plain values, the same whether they came over the wire or from a
// call in this process. wire/client/wire_codec turns them into bytes and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/check.h"
#include "base/ids.h"
#include "base/one_of.h"
#include "base/requests/admin_kinds.h"
#include "base/requests/data_requests.h"
#include "base/requests/request_timing.h"
#include "base/requests/requester.h"
#include "base/requests/wait_requests.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

struct ClientRequestKinds {
  using Admin = AdminRequest;
  using Variant =
      std::variant<ClientPut, ClientGet, ClientScan, ClientWatch, ClientWaitingScan, ClientCancelWait, Admin>;
};
extern template struct OneOf<ClientRequestKinds>;

struct ClientRequest {
  using Body = OneOf<ClientRequestKinds>;
  Body body;
  Duration timeout{};         // how long from its arrival it may take
  bool caller_waits = false;  // Only within a process: the caller's thread blocks until the reply comes.
  // Only within a process. A port sets it for a write, whose timeout then counts from this earlier time.
  std::optional<Time> arrived_at = {};
  // Only within a process. It names the kinds in wait_requests.h, and the connection of an HTTP write.
  WaitName wait_name = {};
  // Only within a process. The port takes a missing bucket for an empty one, so that error is no failure.
  bool bucket_may_be_missing = false;
  // Only within a process. The write has waited behind another one of its key, which the node had accepted.
  bool is_accepted = false;
};

struct ClientReplyKinds {
  using Admin = AdminReply;
  using Variant = std::variant<std::monostate, PutReceipt, GetResult, ExistsAnswer, ScanPage, EncodedExport,
                               WatchResult, Admin>;
};
extern template struct OneOf<ClientReplyKinds>;

struct ClientReply {
  using Body = OneOf<ClientReplyKinds>;
  Status status;
  Body body;  // monostate unless the status is ok
  uint64_t epoch = 0;
  Boot boot;  // of the node that answered; of a put that was forwarded, of the node that took it
  // After a put: the context of the whole record that resulted, siblings too. Not for the user: a context of
  // siblings that he hasn't seen would let him replace them; for ClientPut::seen of the next blind put.
  std::string seen;
  std::string outcome = {};   // of an update: an encoded UpdateOutcome (base/requests/update_codec.h)
  RequestTiming timing = {};  // The client protocol does not carry it.
  uint64_t counted_keys = 0;  // only for ClientScan::counts and ClientScan::packs_entries
};

// ---- These work like std::get_if and its relatives, but also find the administrative kinds of a body.

template <class Body>
using AdminKindsOf = typename std::remove_cvref_t<Body>::List::Admin;

template <class Kind, class Body>
auto* get_body_if(Body* body) {
  using Box = AdminKindsOf<Body>;
  if constexpr (Box::template kTakes<Kind>) {
    auto* box = std::get_if<Box>(body);
    return box == nullptr ? nullptr : Box::template get_if<Kind>(*box);
  } else {
    return std::get_if<Kind>(body);
  }
}

// A temporary body gives its value away.
template <class Kind, class Body>
decltype(auto) get_body(Body&& body) {
  auto* found = get_body_if<Kind>(&body);
  CHECK(found != nullptr);
  if constexpr (std::is_lvalue_reference_v<Body>) {
    return *found;
  } else {
    return Kind(std::move(*found));
  }
}

// It is for the administrative kinds only, and doesn't need their definitions.
template <class Kind, class Body>
bool holds_body(const Body& body) {
  static_assert(AdminKindsOf<Body>::template kTakes<Kind>);
  const auto* box = std::get_if<AdminKindsOf<Body>>(&body);
  return box != nullptr && box->template holds<Kind>();
}

template <class Visitor, class Body>
auto visit_body(Visitor visitor, Body& body) {
  return std::visit(
      [&visitor]<class Kind>(Kind& kind) {
        if constexpr (std::is_same_v<std::remove_const_t<Kind>, AdminKindsOf<Body>>) {
          return Kind::visit(visitor, kind);
        } else {
          return visitor(kind);
        }
      },
      body);
}

// Each kind has a number of its own below kBodyKinds.
template <class Body>
size_t body_index(const Body& body) {
  const auto* box = std::get_if<AdminKindsOf<Body>>(&body);
  return body.index() + (box == nullptr ? 0 : box->index());
}
template <class Body>
inline constexpr size_t kBodyKinds =
    std::variant_size_v<typename Body::Variant> - 1 + AdminKindsOf<Body>::kKinds;

}  // namespace ringkv
