// Reads the JSON body of a request. Only .cc files include this, because it is slow to compile.
#pragma once

#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

// These limits keep a body of many tiny values from taking far more memory than its bytes.
inline constexpr size_t kJsonDepthMax = 8;
inline constexpr size_t kJsonValuesMax = 20'000;
// After each object, the parser looks through the whole array around it, which takes quadratic time.
inline constexpr size_t kJsonArrayElementsMax = 2'000;

// An empty body counts as {}. A field that an object has twice is an error.
Result<nlohmann::json> parse_json_body(std::string_view body);

// Refuses the field "bucket" in the body of an update or a batch, and in its operations.
Status check_names_no_bucket(const nlohmann::json& body);

// The fields of one object. A getter returns nothing if its field is absent, null or wrong. status() has the
// first error, so a handler reads all its fields and then checks once.
class JsonFields {
 public:
  // `place` names the object in messages: "the body", or "ops[3]". The object must outlive this.
  JsonFields(const nlohmann::json& object, std::string place, const std::vector<std::string>& known);

  // nullptr if the field is absent or null.
  const nlohmann::json* find(const std::string& name) const;
  // Records an error unless the field is there.
  void require(const std::string& name);
  // Records an error if the field is null. `advice` says what to give instead.
  void refuse_null(const std::string& name, std::string_view advice);

  std::optional<std::string> text(const std::string& name);
  std::optional<std::string> base64(const std::string& name);
  // The field NAME as text, or its twin NAME_b64.
  std::optional<std::string> bytes(const std::string& name);
  // The same, but it records an error if both are absent.
  std::string required_bytes(const std::string& name);
  std::optional<uint64_t> number(const std::string& name, uint64_t least, uint64_t most);
  // The condition of a write. Null is an error here, because the write would lose its condition.
  std::optional<uint64_t> revision(const std::string& name);
  // False if the field is absent.
  bool flag(const std::string& name);
  // A string that is written as for kvctl. It may be zero.
  std::optional<std::chrono::milliseconds> duration(const std::string& name);
  const nlohmann::json* list(const std::string& name);

  // Records an error of the handler's own. `why` continues "PLACE: field NAME ".
  std::nullopt_t refuse(const std::string& name, std::string_view why);
  // Records an error if one of these fields is there. `what` continues "doesn't apply to ".
  void refuse_any(const std::vector<std::string>& names, std::string_view what);
  const Status& status() const { return status_; }

 private:
  const nlohmann::json& object_;
  const std::string place_;
  Status status_;
};

}  // namespace ringkv
