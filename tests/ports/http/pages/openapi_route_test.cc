// Holds openapi.json to the routes of a whole node. tests/http/openapi_test.py holds real answers to its
// schemas.
#include "ports/http/pages/openapi_route.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "client/api/json/json_fields.h"
#include "node/connection_router.h"
#include "ports/http/http_door.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

// For each "method path": its role, its parameters and the type of its body.
using RouteFacts = std::map<std::string, std::set<std::string>>;

RouteFacts facts_of_table(const HttpRoutes& routes) {
  RouteFacts all;
  for (const HttpRoute& route : routes.all()) {
    // The console's files are not part of the API.
    if (route.role == Role::kNone && (route.path == "/" || route.path.starts_with("/console/"))) continue;
    std::set<std::string>& facts = all[cat(lower_case(route.method), " ", route.path)];
    facts.insert(cat("role ", route.takes_any_token ? "any" : name_of(route.role)));
    for (const std::string& name : route.parameters) facts.insert("query " + name);
    for (size_t open = route.path.find('{'); open != std::string_view::npos;
         open = route.path.find('{', open + 1))
      facts.insert(cat("path ", route.path.substr(open + 1, route.path.find('}', open) - open - 1)));
    if (route.body == HttpRoute::Body::kJson) facts.insert("body application/json");
    if (route.body == HttpRoute::Body::kRaw) facts.insert("body application/octet-stream");
  }
  return all;
}

std::set<std::string> facts_of_operation(const nlohmann::json& operation, const nlohmann::json& document) {
  std::set<std::string> facts = {"role " + operation.value("x-role", "")};
  for (const nlohmann::json& listed : operation.value("parameters", nlohmann::json::array())) {
    const std::string link = listed.value("$ref", "");
    const nlohmann::json& parameter =
        link.empty() ? listed : document.at(nlohmann::json::json_pointer(link.substr(1)));
    const std::string place = parameter.value("in", "");
    if (place != "header") facts.insert(place + " " + parameter.value("name", ""));
  }
  if (operation.contains("requestBody"))
    facts.insert("body " + operation.at("requestBody").at("content").begin().key());
  return facts;
}

RouteFacts facts_of_served_document(const HttpRoutes& routes) {
  std::string text;
  const auto call = std::make_shared<HttpCall>();
  call->on_response = [&text](const HttpResponse& response) { text = response.body; };
  for (const HttpRoute& route : routes.all()) {
    if (route.path == "/openapi.json") route.handle(call);
  }
  const nlohmann::json document = nlohmann::json::parse(text);
  RouteFacts all;
  for (const auto& path : document.at("paths").items()) {
    for (const auto& method : path.value().items())
      all[method.key() + " " + path.key()] = facts_of_operation(method.value(), document);
  }
  return all;
}

TEST(OpenApiRoute, DescribesExactlyTheRoutesOfANode) {
  NodeFixture fixture;
  const auto& router = dynamic_cast<ConnectionRouter&>(fixture.node->transport_handler());
  const HttpRoutes& routes = dynamic_cast<HttpDoor&>(router.handler_of(kHttpListener.id)).routes();

  const RouteFacts served = facts_of_table(routes);
  RouteFacts described = facts_of_served_document(routes);

  EXPECT_TRUE(served.contains("get /metrics")) << "the routes that the node itself adds must be included";
  for (const auto& [route, facts] : served) {
    EXPECT_EQ(described[route], facts) << route << " differs in ports/http/pages/openapi.json";
    described.erase(route);
  }
  EXPECT_EQ(described, RouteFacts()) << "openapi.json describes routes that don't exist";
}

}  // namespace
}  // namespace ringkv
