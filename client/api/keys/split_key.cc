#include "ringkv/split_key.h"

#include <algorithm>
#include <charconv>
#include <random>
#include <set>
#include <utility>

#include "base/ring/token.h"
#include "base/text.h"

namespace ringkv {
namespace {

// A value is stored as 16 hex digits of microseconds since 1970, a colon, and its bytes. So the newest is the
// greatest.
constexpr size_t kSplitTimeDigits = 16;

bool has_split_time(std::string_view stored) {
  return stored.size() > kSplitTimeDigits && stored[kSplitTimeDigits] == ':' &&
         from_hex(stored.substr(0, kSplitTimeDigits)).has_value();
}

}  // namespace

// The first turn is random, because many short-lived writers must not all begin with the same part.
SplitKey::SplitKey(Store& store, std::string key, uint32_t parts, SplitOptions options)
    : store_(store),
      key_(std::move(key)),
      parts_(parts),
      options_(std::move(options)),
      turn_(std::random_device()()) {}

Status SplitKey::check_parts() const {
  if (parts_ >= 1 && parts_ <= kSplitPartsMax) return {};
  return invalid_argument(
      cat("key ", display_key(key_), ": a split key has 1 to ", kSplitPartsMax, " parts, not ", parts_));
}

std::string SplitKey::part(uint64_t number) const { return cat(key_, "#", number % std::max(parts_, 1U)); }

std::string SplitKey::next_part() { return part(turn_++); }

std::vector<std::string> SplitKey::all_parts() const {
  std::vector<std::string> parts;
  if (!check_parts().ok()) return parts;
  parts.reserve(parts_);
  for (uint32_t number = 0; number < parts_; ++number) parts.push_back(part(number));
  return parts;
}

PutOptions SplitKey::put_options() const {
  return {.bucket = options_.bucket,
          .w = options_.w,
          .durability = options_.durability,
          .timeout = options_.timeout,
          .scope = options_.scope};
}

Status SplitKey::update(const std::string& part, const Operation& operation) {
  if (Status status = check_parts(); !status.ok()) return status;
  const UpdateOptions options{.bucket = options_.bucket,
                              .w = options_.w,
                              .durability = options_.durability,
                              .timeout = options_.timeout,
                              .scope = options_.scope};
  return store_.update(part, {operation}, options).status();
}

Result<std::vector<GetResult>> SplitKey::read_all(ValueType type) {
  if (Status status = check_parts(); !status.ok()) return status;
  std::vector<GetResult> parts;
  const GetOptions options{
      .bucket = options_.bucket, .r = options_.r, .timeout = options_.timeout, .scope = options_.scope};
  for (Result<GetResult>& read : store_.get_many(all_parts(), options)) {
    if (!read.ok()) return read.status();
    if (read->found() && read->type != type) {
      return invalid_argument(cat("key ", display_key(part(parts.size())), " holds a ", name_of(read->type),
                                  ", not a ", name_of(type)));
    }
    parts.push_back(*std::move(read));
  }
  return parts;
}

Status SplitKey::increment(int64_t amount) { return update(next_part(), Operation::increment(amount)); }

Result<int64_t> SplitKey::sum() {
  const Result<std::vector<GetResult>> parts = read_all(ValueType::kString);
  if (!parts.ok()) return parts.status();
  int64_t sum = 0;
  int64_t wraps = 0;  // Parts of both signs may overflow on the way to a sum that fits.
  for (size_t number = 0; number < parts->size(); ++number) {
    const std::vector<std::string>& values = (*parts)[number].values;
    if (values.empty()) continue;
    const std::string& text = values.front();
    int64_t amount = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), amount);
    if (values.size() > 1 || error != std::errc() || end != text.data() + text.size())
      return invalid_argument(cat("key ", display_key(part(number)), " does not hold one integer"));
    if (__builtin_add_overflow(sum, amount, &sum)) wraps += amount > 0 ? 1 : -1;
  }
  if (wraps != 0)
    return invalid_argument(cat("key ", display_key(key_), ": the sum of its parts needs more than 64 bits"));
  return sum;
}

// A member always goes to the same part, so that adding it again takes no more room.
Status SplitKey::add_member(std::string_view member) {
  return update(part(token_of(sha1_of(member))), Operation::set_add(std::string(member)));
}

Status SplitKey::remove_member(std::string_view member) {
  for (const std::string& part : all_parts()) {
    if (Status status = update(part, Operation::set_remove(std::string(member))); !status.ok()) return status;
  }
  return check_parts();
}

Result<std::vector<std::string>> SplitKey::members() {
  Result<std::vector<GetResult>> parts = read_all(ValueType::kSet);
  if (!parts.ok()) return parts.status();
  std::set<std::string> members;
  for (GetResult& part : *parts) {
    for (ValueEntry& entry : part.entries) members.insert(std::move(entry.name));
  }
  return std::vector<std::string>(members.begin(), members.end());
}

// The times of one SplitKey always rise, even if the clock is set back.
Status SplitKey::put(std::string_view value) {
  if (Status status = check_parts(); !status.ok()) return status;
  const auto now_us = static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(
                                                std::chrono::system_clock::now().time_since_epoch())
                                                .count());
  uint64_t last_us = last_time_us_.load();
  while (!last_time_us_.compare_exchange_weak(last_us, std::max(now_us, last_us + 1))) {
  }
  return store_.put(next_part(), cat(hex(std::max(now_us, last_us + 1)), ":", value), put_options()).status();
}

Result<std::optional<std::string>> SplitKey::newest() {
  const Result<std::vector<GetResult>> parts = read_all(ValueType::kString);
  if (!parts.ok()) return parts.status();
  std::string_view newest;
  for (size_t number = 0; number < parts->size(); ++number) {
    for (const std::string_view stored : (*parts)[number].values) {
      if (!has_split_time(stored))
        return invalid_argument(cat("key ", display_key(part(number)), " holds a value without a time"));
      newest = std::max(newest, stored);
    }
  }
  if (newest.empty()) return std::optional<std::string>();
  return std::optional<std::string>(newest.substr(kSplitTimeDigits + 1));
}

Status SplitKey::remove() {
  for (const std::string& part : all_parts()) {
    if (Status status = store_.remove(part, put_options()).status(); !status.ok()) return status;
  }
  return check_parts();
}

}  // namespace ringkv
