#include "tools/simulation/checkers/index_checker.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

class RowPageCheck {
 public:
  RowPageCheck(const RowPage& page, const RowKeys& keys) : page_(page), keys_(keys) {}

  RowVerdict verdict() const {
    RowVerdict verdict{check_order()};
    std::set<std::string> listed;
    for (const RowPage::Row& row : page_.rows) {
      listed.insert(row.position.key);
      if (!verdict.wrong) verdict.wrong = check_row(row);
    }
    for (const auto& [name, key] : keys_) {
      const std::optional<size_t> owed = owed_write(name, key);
      if (!owed) continue;
      ++verdict.keys_owed;
      if (!verdict.wrong && !listed.contains(name))
        verdict.wrong = cat("lacks key ", name, ", whose write ", *owed, " was acknowledged");
    }
    return verdict;
  }

 private:
  bool precedes(const RowPosition& one, const RowPosition& other) const {
    return page_.reverse ? other < one : one < other;
  }

  bool covers(const RowPosition& position) const {
    const int64_t bounded = page_.equal ? position.second : position.first;
    return (!page_.equal || *page_.equal == position.first) && (!page_.from || bounded >= *page_.from) &&
           (!page_.until || bounded < *page_.until) && (!page_.after || precedes(*page_.after, position)) &&
           (!page_.end || !precedes(*page_.end, position));
  }

  std::optional<RowPosition> position_of(const std::string& name, const RowKey& key, size_t write) const {
    const std::optional<RowFields>& fields = key.writes[write].fields;
    if (!fields) return std::nullopt;
    return page_.is_by_rank ? RowPosition{fields->rank, fields->status, key.token, name}
                            : RowPosition{fields->status, fields->rank, key.token, name};
  }

  bool must_be_seen(const RowWrite& write) const {
    return write.is_owed && write.acknowledged < page_.invoked;
  }
  bool may_be_seen(const RowWrite& write) const {
    return !write.has_failed && write.invoked < page_.completed;
  }

  std::optional<std::string> check_order() const {
    if (page_.limit != 0 && page_.rows.size() > page_.limit)
      return cat("has ", page_.rows.size(), " rows, and its limit is ", page_.limit);
    if (page_.after && page_.end && !precedes(*page_.after, *page_.end)) return "doesn't advance the cursor";
    const RowPosition* last = nullptr;
    for (const RowPage::Row& row : page_.rows) {
      if (!covers(row.position)) return cat("lists key ", row.position.key, " outside its bounds");
      if (last != nullptr && !precedes(*last, row.position))
        return cat("lists key ", row.position.key, " after key ", last->key);
      last = &row.position;
    }
    return std::nullopt;
  }

  // Returns nullptr if a get may return the value.
  const char* why_not_shown(const RowKey& key, size_t number) const {
    if (number >= key.writes.size() || key.writes[number].invoked > page_.completed) return "nobody had made";
    if (key.writes[number].has_failed) return "had failed";
    if (key.writes[number].must_have_expired) return "had expired";
    const auto has_replaced = [&](const RowWrite& later) {
      return must_be_seen(later) && later.replaces.contains(number);
    };
    return std::any_of(key.writes.begin(), key.writes.end(), has_replaced) ? "had been replaced" : nullptr;
  }

  std::optional<std::string> check_row(const RowPage::Row& row) const {
    const std::string& name = row.position.key;
    const auto found = keys_.find(name);
    if (found == keys_.end()) return cat("lists key ", name, ", which nobody has written");
    const RowKey& key = found->second;
    for (const size_t write : row.writes) {
      if (const char* why = why_not_shown(key, write))
        return cat("shows write ", write, " of key ", name, ", which ", why);
    }
    for (size_t write = 0; write < key.writes.size(); ++write) {
      const bool is_shown = row.writes.empty() ? why_not_shown(key, write) == nullptr
                                               : std::count(row.writes.begin(), row.writes.end(), write) > 0;
      if (is_shown && position_of(name, key, write) == row.position) return std::nullopt;
    }
    return cat("lists key ", name, " at a position that none of its values has");
  }

  // Returns a write that lies within the page, together with every write that may have replaced it.
  std::optional<size_t> owed_write(const std::string& name, const RowKey& key) const {
    for (size_t owed = 0; owed < key.writes.size(); ++owed) {
      bool is_owed = must_be_seen(key.writes[owed]);
      for (size_t other = 0; other < key.writes.size() && is_owed; ++other) {
        const RowWrite& write = key.writes[other];
        if (other != owed &&
            (!may_be_seen(write) || write.is_sibling || key.writes[owed].replaces.contains(other)))
          continue;
        const std::optional<RowPosition> position = position_of(name, key, other);
        is_owed = position && covers(*position) && !write.may_have_expired;
      }
      if (is_owed) return owed;
    }
    return std::nullopt;
  }

  const RowPage& page_;
  const RowKeys& keys_;
};

}  // namespace

RowVerdict check_index_page(const RowPage& page, const RowKeys& keys) {
  return RowPageCheck(page, keys).verdict();
}

}  // namespace ringkv::simulation
