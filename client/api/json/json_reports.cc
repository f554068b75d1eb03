// The JSON documents of admin reports, derived from base/requests/report_fields.h.
#include <cmath>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/requests/report_fields.h"
#include "client/api/json/json_document.h"
#include "ringkv/admin_input.h"
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "util/utf8.h"

namespace ringkv {
namespace {

using reports::Field;
using reports::Form;
using reports::Shown;

template <class Report>
Json report_json(const Report& report, Shown document = Shown::kAlways);

template <class T>
Json value_json(const T& value, Form form, Shown document) {
  if constexpr (std::is_same_v<T, std::string>) {
    return form == Form::kNullIfEmpty && value.empty() ? Json(nullptr) : Json(value);
  } else if constexpr (std::is_same_v<T, uint64_t>) {
    if (form == Form::kHex) return hex(value);
    return form == Form::kAutoIfZero && value == 0 ? Json("auto") : Json(value);
  } else if constexpr (std::is_same_v<T, Scope>) {
    return value == Scope::kLocal ? "local" : "global";
  } else if constexpr (std::is_arithmetic_v<T>) {
    return value;
  } else {
    return report_json(value, document);
  }
}

template <class T>
Json value_json(const std::optional<T>& value, Form form, Shown document) {
  return value ? value_json(*value, form, document) : Json(nullptr);
}

template <class T>
Json value_json(const std::vector<T>& values, Form form = Form::kPlain, Shown document = Shown::kAlways) {
  Json list = Json::array();
  for (const T& value : values) list.push_back(value_json(value, form, document));
  return list;
}

Json value_json(const Indexes& indexes, Form, Shown) { return indexes; }

void add_bytes_field(const std::string& name, const std::string& bytes, Json& json) {
  if (bytes.empty()) return;
  if (is_utf8(bytes)) json[name] = bytes;
  json[name + "_b64"] = base64(bytes);
}

template <class Report>
Json report_json(const Report& report, Shown document) {
  Json json = Json::object();
  reports::Fields<Report>::each([&](auto member, const Field& field) {
    if (field.shown != Shown::kAlways && field.shown != document) return;
    if constexpr (std::is_same_v<decltype(member), std::string Report::*>) {
      if (field.form == Form::kBytes) return add_bytes_field(std::string(field.json), report.*member, json);
    }
    Json value = value_json(report.*member, field.form, document);
    const bool is_empty = value.empty() || value == "";
    if (field.form != Form::kUnlessEmpty || !is_empty) json[std::string(field.json)] = std::move(value);
  });
  return json;
}

// A sum over the members is partial if one of them gave no answer.
template <class OfAll>
std::string sum_json(const OfAll& all) {
  Json json = report_json(all.sum);
  json["partial"] = json.value("partial", false) || !all.unknown.empty();
  json["unknown"] = all.unknown;
  return one_line(json);
}

// Counters are whole numbers, and read better so.
Json number(double value) {
  if (std::nearbyint(value) == value && std::fabs(value) < 9e15) return static_cast<int64_t>(value);
  return value;
}

}  // namespace

std::string to_json(const ClusterStatus& status) { return one_line(report_json(status, Shown::kInStatus)); }
std::string to_json(const ClusterHealth& health) { return one_line(report_json(health)); }
std::string to_json(const RingInfo& ring) { return one_line(report_json(ring, Shown::kInRing)); }
std::string to_json(const std::vector<BucketInfo>& buckets) { return one_line(value_json(buckets)); }
std::string to_json(const std::vector<SiteInfo>& sites) { return one_line({{"sites", value_json(sites)}}); }
std::string to_json(const PlanReport& report) { return one_line(report_json(report)); }
std::string to_json(const ForceReport& report) { return one_line(report_json(report)); }
std::string to_json(const RepairOfAll& repair) { return sum_json(repair); }
std::string to_json(const PurgeOfAll& purge) { return sum_json(purge); }
std::string to_json(const ScrubOfAll& scrub) { return sum_json(scrub); }
std::string to_json(const CompactOfAll& compact) { return sum_json(compact); }

std::string to_json(const std::vector<TokenInfo>& tokens) { return one_line(value_json(tokens)); }
std::string to_json(const std::vector<JoinTokenInfo>& tokens) { return one_line(value_json(tokens)); }
std::string to_json(const JoinTokenInfo& token) { return one_line(report_json(token)); }
std::string to_json(const Revocation& revocation) { return one_line(report_json(revocation)); }
std::string to_json(const CallerInfo& caller) { return one_line(report_json(caller)); }
std::string to_json(const TlsStatus& status) { return one_line(report_json(status)); }

std::string to_json(const NewToken& token) {
  Json json = report_json(token.info);
  json["token"] = token.token;
  return one_line(json);
}

std::string credentials_json(const NewToken& token) {
  return one_line({{"nodes", token.nodes}, {"ca", token.ca_pem}, {"token", token.token}});
}

std::string credentials_json(const NewToken& token, const std::vector<std::string>& http_addresses) {
  if (http_addresses.empty()) return credentials_json(token);
  std::vector<std::string> urls;
  urls.reserve(http_addresses.size());
  for (const std::string& address : http_addresses) urls.push_back("https://" + address);
  return one_line({{"nodes", token.nodes}, {"http", urls}, {"ca", token.ca_pem}, {"token", token.token}});
}

std::string bucket_json(const BucketInfo& bucket) { return one_line(report_json(bucket)); }
std::string commit_json(uint64_t epoch) { return one_line({{"epoch", epoch}}); }
std::string cancel_json(std::string_view stage) { return one_line({{"cancelled", stage}}); }

std::string throttle_json(uint64_t bytes_per_second) {
  return one_line({{"throttle", value_json(bytes_per_second, Form::kAutoIfZero, Shown::kAlways)}});
}

std::string pause_json(bool is_paused) {
  return one_line({{"paused_seconds", is_paused ? std::chrono::seconds(kTaskPause).count() : 0}});
}

std::string to_json(const DropProgress& progress) {
  return one_line({{"erased", progress.erased},
                   {"share_done", progress.share_done},
                   {"working", progress.working},
                   {"unknown", progress.unknown}});
}

std::string to_json(const Statistics& statistics) {
  Json json = Json::object();
  for (const auto& [name, value] : statistics) json[name] = number(value);
  return one_line(json);
}

std::string to_json(const HintsOfAll& hints) {
  return one_line({{"hints", hints.hints},
                   {"bytes", hints.bytes},
                   {"peers", value_json(hints.peers)},
                   {"unknown", hints.unknown}});
}

std::string to_json(const LagOfAll& lag) {
  Json pairs = Json::array();
  for (const LagOfAll::Pair& pair : lag.pairs) {
    Json& json = pairs.emplace_back(report_json(pair.lag));
    json["hint_bytes"] = value_json(pair.hint_bytes, Form::kPlain, Shown::kAlways);
  }
  return one_line({{"pairs", std::move(pairs)}, {"unknown", lag.unknown}});
}

std::string to_json(const SlowRequestsOfAll& slow) {
  return one_line({{"requests", value_json(slow.requests)},
                   {"omitted", slow.omitted},
                   {"clients", value_json(slow.clients)},
                   {"buckets", value_json(slow.buckets)},
                   {"unknown", slow.unknown}});
}

std::string to_json(const TasksOfAll& tasks) {
  Json members = Json::array();
  for (const TasksOfAll::Member& member : tasks.members) {
    Json& json = members.emplace_back(Json::object());
    json["name"] = member.name;
    json.update(report_json(member.report));
  }
  return one_line({{"members", std::move(members)}, {"unknown", tasks.unknown}});
}

std::string to_json(const TransfersOfAll& transfers) {
  return one_line({{"members", value_json(transfers.members)}, {"unknown", transfers.unknown}});
}

}  // namespace ringkv
