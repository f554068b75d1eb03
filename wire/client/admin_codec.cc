#include "wire/client/admin_codec.h"

#include <map>
#include <type_traits>
#include <utility>

#include "base/check.h"
#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "base/ring/ring_description.h"
#include "base/text.h"
#include "wire/client/report_message.h"
#include "wire/client/wire_codec_parser.h"

namespace ringkv {
namespace {

using reports::Field;
using reports::MessageReader;
using reports::MessageWriter;

constexpr Field kNodeField{.number = 1};

template <class Request>
constexpr bool kNamesNode = requires(Request request) { request.node; };

template <class Request>
std::string node_message(const Request& request) {
  MessageWriter out;
  if constexpr (kNamesNode<Request>) out.add(kNodeField, request.node);
  return out.finish();
}

template <class Request>
std::string encode_by_row(const Request& request) {
  const WireForm& form = Request::kTraits.wire;
  const Field own{.number = form.field};
  MessageWriter out;
  if (form.node_field != 0) out.add_value({.number = form.node_field}, node_message(request));
  switch (form.content) {
    case WireContent::kFields: {
      MessageWriter fields;
      each_request_field(request, [&](const auto& value, const Field& field) { fields.add(field, value); });
      out.add_value(own, fields.finish());
      break;
    }
    case WireContent::kOnlyField:
      if constexpr (Request::kTraits.wire.content == WireContent::kOnlyField)
        each_request_field(request, [&](const auto& value, const Field&) { out.add_value(own, value); });
      break;
    case WireContent::kNode:
      out.add_value(own, node_message(request));
      break;
    case WireContent::kTrue:
      out.add_value(own, true);
  }
  return out.finish();
}

template <class Request>
void read_node(std::string_view message, uint32_t number, MessageReader& in, Request& request) {
  std::string holder;
  in.read_required(message, {.number = number}, holder);
  if constexpr (kNamesNode<Request>) in.read_field(holder, kNodeField, request.node);
}

template <class Request>
ClientRequest::Body decode_by_row(std::string_view message, const WireForm& form, MessageReader& in) {
  const Field own{.number = form.field};
  Request request;
  switch (form.content) {
    case WireContent::kFields: {
      std::string fields;
      in.read_required(message, own, fields);
      each_request_field(request,
                         [&](auto& value, const Field& field) { in.read_field(fields, field, value); });
      break;
    }
    case WireContent::kOnlyField:
      each_request_field(request, [&](auto& value, const Field&) { in.read_required(message, own, value); });
      break;
    case WireContent::kNode:
      read_node(message, form.field, in, request);
      break;
    case WireContent::kTrue: {
      bool is_true = false;
      in.read_field(message, own, is_true);
      if (!is_true) in.fail();
    }
  }
  if (form.node_field != 0) read_node(message, form.node_field, in, request);
  return request;
}

struct RequestDecoder {
  std::string_view name;
  WireForm form;
  ClientRequest::Body (*decode)(std::string_view message, const WireForm& form, MessageReader& in);
};

using RequestDecoders = std::map<uint64_t, RequestDecoder>;  // by field

template <class Request>
void add_decoder(RequestDecoders& decoders) {
  const WireForm& form = Request::kTraits.wire;
  const RequestDecoder decoder{Request::kTraits.name, form, &decode_by_row<Request>};
  CHECK(form.field != 0 && decoders.emplace(form.field, decoder).second);
}

// The table is never destroyed, because nodes may run while the process exits.
const RequestDecoders& request_decoders() {
  static const auto* const decoders = [] {
    auto* by_field = new RequestDecoders;
    AdminRequest::each_kind(
        [by_field]<class Request>(std::type_identity<Request>) { add_decoder<Request>(*by_field); });
    return by_field;
  }();
  return *decoders;
}

// A `node_field` has the number of another request. That number is lower than the real request's, so the
// highest one counts.
const RequestDecoder* decoder_for(std::string_view message, MessageReader& in) {
  const RequestDecoder* chosen = nullptr;
  in.each_number(message, [&chosen](uint64_t number) {
    const auto known = request_decoders().find(number);
    if (known == request_decoders().end()) return;
    if (chosen == nullptr || number > chosen->form.field) chosen = &known->second;
  });
  return chosen;
}

}  // namespace

std::string encode_admin_request(const AdminRequest& request) {
  auto encode = [](const auto& body) { return encode_by_row(body); };
  return AdminRequest::visit(encode, request);
}

Result<ClientRequest::Body> decode_admin_request(std::string_view message) {
  MessageReader in(kParsedRequestBytesMax);
  const RequestDecoder* decoder = decoder_for(message, in);
  if (decoder == nullptr) return invalid_argument("a request that this version doesn't know");
  ClientRequest::Body body = decoder->decode(message, decoder->form, in);
  if (in.has_too_many_elements())
    return too_large(cat("a ", decoder->name, " request has too many elements"));
  if (const auto* plan = get_body_if<ClientPlan>(&body);
      plan != nullptr && plan->steps.size() > kPlanStepsMax)
    return invalid_argument(cat("a plan of ", plan->steps.size(), " steps, which is too many"));
  if (!in.ok())
    return invalid_argument(
        cat("a ", decoder->name, " request that is malformed, or that this version doesn't know"));
  return body;
}

}  // namespace ringkv
