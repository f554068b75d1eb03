#include "ports/http/admin/site_routes.h"

#include "base/requests/admin_requests.h"
#include "client/api/json/json_document.h"
#include "ports/http/admin/admin_body.h"
#include "ports/http/admin/admin_calls.h"
#include "ports/http/admin/member_gathering.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

// The node answers from what it knows, so a site that is cut off doesn't delay the response.
void handle_list_sites(const HttpCallPtr& call) {
  ask_node<ClusterStatus>(call, {ClientStatus{}, kMemberPatience}, [call](const ClusterStatus& status) {
    call->respond({.body = to_json(status.sites)});
  });
}

void handle_rename_site(const HttpCallPtr& call, JsonFields& fields) {
  fields.require("name");
  const ClientRenameSite rename{.name = call->tail, .new_name = fields.text("name").value_or("")};
  if (call->failed(fields.status())) return;
  make_change(call, rename, [call, rename] {
    call->respond({.body = one_line({{"name", rename.new_name}, {"previous_name", rename.name}})});
  });
}

}  // namespace

void add_site_routes(HttpRoutes& routes) {
  routes.add({.method = "GET", .path = "/v1/sites", .role = Role::kMonitor, .handle = handle_list_sites});
  routes.add(admin_route("PATCH", "/v1/sites/{name}", {"name"}, handle_rename_site));
}

}  // namespace ringkv
