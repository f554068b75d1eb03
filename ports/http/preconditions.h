// Entity tags and conditional requests (RFC 9110, sections 8.8.3 and 13). The entity tag of a key in a
// consistent bucket is its revision. Keys of other buckets have none.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

HttpHeader entity_tag_header(uint64_t revision);

// The headers If-Match and If-None-Match of a request. The lines of a repeated header form one list.
class Preconditions {
 public:
  enum class ReadVerdict : uint8_t { kProceed, kNotModified };

  Preconditions() = default;
  explicit Preconditions(const HttpRequest& request);

  // Returns the revision that a write requires, or nothing if it is unconditional. A write can compare only
  // one revision, so every other form is INVALID_ARGUMENT.
  Result<std::optional<uint64_t>> revision_for_write() const;
  // Evaluates the headers for a get of a key that exists. Returns CONDITION_FAILED if If-Match is false.
  Result<ReadVerdict> judge_read(uint64_t revision) const;

 private:
  std::optional<std::string> if_match_;
  std::optional<std::string> if_none_match_;
};

}  // namespace ringkv
