#include "ports/http/keys/count_route.h"

#include <chrono>
#include <optional>
#include <string>

#include "base/requests/key_count.h"
#include "base/text.h"
#include "client/api/json/json_writer.h"
#include "ports/http/keys/key_operations.h"
#include "ports/http/keys/key_routes.h"

namespace ringkv {
namespace {

// The callback of each page owns the count.
struct HttpCount {
  // No page begins later, because the client may have gone.
  static constexpr std::chrono::seconds kCountWithin{60};

  void ask() const {
    call->submit({count.next_page(), timeout},
                 [self = *this](const ClientReply& reply) mutable { self.on_page(reply); });
  }

  void on_page(const ClientReply& reply) {
    if (const Status status = count.add(reply); !status.ok())
      return call->respond(key_error_response(status));
    if (is_paged || count.is_complete()) return respond();
    if (clock.now() < call->arrived_at + kCountWithin) return ask();
    call->fail(unavailable(cat("the count did not finish within ", kCountWithin.count(),
                               " s; add paged=true, and add up the pages")));
  }

  void respond() const {
    call->respond({.body = written_object([this](JsonWriter& out) {
                     out.field("count").number(count.keys());
                     if (!is_paged) return;
                     out.field("after");
                     count.is_complete() ? out.null() : out.text(cursor_for_url(count.next_page().after));
                   })});
  }

  HttpCallPtr call;
  const Clock& clock;
  KeyCount count;
  bool is_paged = false;
  Duration timeout;
};

void handle_count(const HttpCallPtr& call, const Clock& clock) {
  Parameters& parameters = call->parameters;
  const HttpCount count{.call = call,
                        .clock = clock,
                        .count = KeyCount({.bucket = parameters.text("bucket").value_or(""),
                                           .prefix = parameters.bytes("prefix").value_or(""),
                                           .after = parameters.base64("after").value_or(""),
                                           .scope = asked_scope_of(parameters)}),
                        .is_paged = parameters.flag("paged"),
                        .timeout = call->timeout()};
  if (call->failed(parameters.status())) return;
  if (parameters.text("after") && !count.is_paged)
    return call->fail(invalid_argument("after needs paged=true"));
  count.ask();
}

}  // namespace

void add_count_route(HttpRoutes& routes, const Clock& clock) {
  routes.add({.method = "GET",
              .path = "/v1/count",
              .role = Role::kRead,
              .parameters = {"prefix", "prefix_b64", "paged", "after", "bucket", "scope", "timeout"},
              .handle = [&clock](const HttpCallPtr& call) { handle_count(call, clock); }});
}

}  // namespace ringkv
