#include "storage/buckets/token_ranges.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/check.h"
#include "storage/merkle/leaf_table.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

class RangesCursor final : public Cursor {
 public:
  // Without ranges, `records` may be null.
  RangesCursor(std::unique_ptr<Cursor> records, std::span<const TokenRange> ranges)
      : records_(std::move(records)), left_(ranges) {
    enter_range();
  }

  bool valid() const override { return !left_.empty() && records_->valid(); }
  std::optional<std::string_view> peek() const override {
    return left_.empty() ? std::nullopt : records_->peek();
  }
  std::string_view key() const override { return records_->key(); }
  std::string_view value() const override { return records_->value(); }
  void next() override {
    records_->next();
    enter_range();
  }
  void skip_to(std::string_view from) override {
    records_->skip_to(from);
    enter_range();
  }
  Status status() const override { return records_ == nullptr ? Status() : records_->status(); }

 private:
  void enter_range() {
    while (const std::optional<std::string_view> reached = peek()) {
      const Token token = token_at(*reached);
      if (token > left_.front().last) {
        left_ = left_.subspan(1);
      } else if (token < left_.front().first) {
        records_->skip_to(position_before(left_.front().first));
      } else {
        return;
      }
    }
  }

  const std::unique_ptr<Cursor> records_;
  std::span<const TokenRange> left_;
};

TokenRanges::const_iterator first_range_from(const TokenRanges& ranges, Token token) {
  return std::partition_point(ranges.begin(), ranges.end(),
                              [token](const TokenRange& range) { return range.last < token; });
}

}  // namespace

TokenRange tokens_of_partition(Partition partition, uint32_t partitions) {
  const Token first = first_token_of(partition, partitions);
  return {first, first + kAllTokens.last / partitions};
}

void append_range(TokenRange range, TokenRanges& ranges) {
  CHECK(ranges.empty() || ranges.back().first <= range.first);
  const bool is_apart = ranges.empty() || (range.first > 0 && ranges.back().last < range.first - 1);
  if (is_apart) {
    ranges.push_back(range);
  } else {
    ranges.back().last = std::max(ranges.back().last, range.last);
  }
}

bool contains_token(const TokenRanges& ranges, Token token) {
  const auto range = first_range_from(ranges, token);
  return range != ranges.end() && range->first <= token;
}

TokenRanges intersection(const TokenRanges& one, const TokenRanges& other) {
  TokenRanges both;
  for (const TokenRange& range : one) {
    for (auto at = first_range_from(other, range.first); at != other.end() && at->first <= range.last; ++at)
      append_range({std::max(range.first, at->first), std::min(range.last, at->last)}, both);
  }
  return both;
}

TokenRanges union_of(const TokenRanges& one, const TokenRanges& other) {
  TokenRanges all;
  std::merge(one.begin(), one.end(), other.begin(), other.end(), std::back_inserter(all),
             [](const TokenRange& a, const TokenRange& b) { return a.first < b.first; });
  TokenRanges either;
  for (const TokenRange& range : all) append_range(range, either);
  return either;
}

TokenRanges whole_leaves(const TokenRanges& ranges, uint32_t partitions) {
  const Token within_leaf = kAllTokens.last / partitions / kLeavesPerPartition;
  TokenRanges widened;
  for (const TokenRange& range : ranges)
    append_range({range.first & ~within_leaf, range.last | within_leaf}, widened);
  return widened;
}

std::unique_ptr<Cursor> seek_records(Engine& engine, const TokenRanges& ranges, std::string_view lower,
                                     std::string_view upper, Caching caching) {
  const auto first = first_range_from(ranges, token_at(lower));
  const auto end = std::partition_point(first, ranges.end(), [upper](const TokenRange& range) {
    return upper.empty() || position_before(range.first) < upper;
  });
  const std::span<const TokenRange> within(first, end);
  if (within.empty()) return std::make_unique<RangesCursor>(nullptr, within);

  const std::string from = std::max(std::string(lower), position_before(within.front().first));
  std::string until(upper);
  if (within.back().last != kAllTokens.last) {
    std::string behind_last = position_before(within.back().last + 1);
    if (until.empty() || behind_last < until) until = std::move(behind_last);
  }
  std::unique_ptr<Cursor> records = engine.seek_forward(Family::kData, from, until, caching);
  if (within.size() == 1) return records;
  return std::make_unique<RangesCursor>(std::move(records), within);
}

}  // namespace ringkv
