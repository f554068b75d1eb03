// Parses the query string of a URL.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

// Decodes each %XX once. A plus stays a plus.
Result<std::string> percent_decoded(std::string_view text);

// A getter returns nothing if its parameter is absent or wrong. status() has the first error, so a handler
// reads all its parameters and then checks once.
class Parameters {
 public:
  // Refuses a parameter that is unknown, or that is given twice and is no list. A plus stands for a blank, as
  // in HTML forms.
  static Result<Parameters> parse(std::string_view query, const std::vector<std::string>& known);
  void add(std::string name, std::string value) { values_.emplace_back(std::move(name), std::move(value)); }

  std::optional<std::string> text(std::string_view name) const;
  std::optional<std::string> base64(std::string_view name);
  // Returns the parameter NAME, or the decoded value of its base64 form NAME_b64.
  std::optional<std::string> bytes(const std::string& name);
  // The same for a list, which repeats its parameter and may mix both forms.
  std::vector<std::string> list_of_bytes(const std::string& name);
  std::optional<uint64_t> number(std::string_view name, uint64_t least, uint64_t most);
  // The duration must be greater than zero. It has the same syntax as in kvctl.
  std::optional<std::chrono::milliseconds> duration(std::string_view name);
  std::optional<std::chrono::milliseconds> duration_or_zero(std::string_view name);
  // "true", "1" and an empty value are true. "false" and "0" are false, and so is an absent parameter.
  bool flag(std::string_view name);
  // Returns the position of the parameter's value in `words`.
  std::optional<size_t> choice(std::string_view name, const std::vector<std::string>& words);

  const Status& status() const { return status_; }

 private:
  std::optional<std::string> from_base64_value(std::string_view name, std::string value);
  std::nullopt_t refuse(std::string_view name, std::string_view why);

  std::vector<std::pair<std::string, std::string>> values_;
  Status status_;
};

}  // namespace ringkv
