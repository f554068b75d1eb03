#include "ports/redis/scan_arguments.h"

#include <cctype>
#include <cerrno>
#include <cstdlib>
#include <utility>
#include <vector>

#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

Result<RespScanOptions> scan_options_from(const RespArguments& arguments, size_t first, bool takes_type) {
  RespScanOptions options;
  std::string_view pattern = "*";
  for (size_t i = first; i < arguments.size(); i += 2) {
    if (i + 1 == arguments.size()) return resp_syntax_error();
    const std::string option = lower_case(arguments[i]);
    if (option == "count") {
      const Result<int64_t> count = resp_integer_argument(arguments[i + 1]);
      if (!count.ok()) return count.status();
      if (*count < 1) return resp_syntax_error();
      options.count = *count;
    } else if (option == "match") {
      pattern = arguments[i + 1];
    } else if (option == "type" && takes_type) {
      options.type = lower_case(arguments[i + 1]);
    } else {
      return resp_syntax_error();
    }
  }
  Result<Glob> match = Glob::from(pattern);
  if (!match.ok()) return match.status();
  options.match = *std::move(match);
  return options;
}

}  // namespace

// Redis reads a cursor with strtoul, and so takes more forms than for other integers.
Result<uint64_t> resp_cursor_from(const std::string& argument) {
  char* end = nullptr;
  errno = 0;
  const uint64_t cursor = std::strtoull(argument.c_str(), &end, 10);
  if (errno == ERANGE || *end != '\0' || std::isspace(static_cast<unsigned char>(argument[0])) != 0)
    return invalid_argument("invalid cursor");
  return cursor;
}

Result<RespScanOptions> resp_scan_options(const RespArguments& arguments) {
  return scan_options_from(arguments, 2, true);
}

Result<Operation> resp_scan_entries(const RespQuestion& question) {
  const Result<uint64_t> cursor = resp_cursor_from(question.arguments[2]);
  if (!cursor.ok()) return cursor.status();
  const Result<RespScanOptions> options = scan_options_from(question.arguments, 3, false);
  if (!options.ok()) return size_read();
  return partial_read({.what = PartialRead::Of::kPage,
                       .with_values = true,
                       .first = static_cast<int64_t>(*cursor),
                       .count = static_cast<uint64_t>(options->count)});
}

// Redis looks at the options only if the key exists.
void resp_reply_scanned_entries(const RespAnswer& answer, RespWriter& out) {
  std::vector<std::string_view> page;
  if (const Value* value = answer.value()) {
    const Result<RespScanOptions> options = scan_options_from(answer.arguments, 3, false);
    if (!options.ok()) return out.error(resp_error(options.status()));
    for (const ValueEntry& entry : value->entries) {
      if (!options->match.matches(entry.name)) continue;
      page.emplace_back(entry.name);
      if (value->type == ValueType::kHash) page.emplace_back(entry.value);
    }
  }
  out.array(2);
  out.bulk(std::to_string(answer.number()));
  out.array(page.size());
  for (const std::string_view bytes : page) out.bulk(bytes);
}

}  // namespace ringkv
