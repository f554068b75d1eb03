#include "replication/index/index_page.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "replication/index/entries.h"

namespace ringkv {
namespace {

constexpr size_t kBytesOfIndexPage = size_t{1} << 20;
constexpr size_t kIndexGetsAtOnce = 256;
constexpr size_t kBytesOfIndexGetsAtOnce = size_t{4} << 20;

size_t bytes_of_row(const ScanEntry& row) {
  size_t bytes = row.key.size() + row.context.bytes().size();
  for (const std::string& value : row.values) bytes += value.size();
  for (const ValueEntry& entry : row.entries) bytes += entry.name.size() + entry.value.size();
  return bytes;
}

ScanEntry row_of(std::string_view key, GetResult result, bool with_values) {
  ScanEntry row{.key = std::string(key),
                .expires_at_ms = result.expires_at_ms,
                .type = result.type,
                .revision = result.revision};
  if (!with_values) return row;
  row.values = std::move(result.values);
  row.entries = std::move(result.entries);
  row.context = std::move(result.context);
  return row;
}

}  // namespace

IndexPage::IndexPage(IndexQuestion question, std::vector<IndexReadReply> replies)
    : question_(std::move(question)) {
  const ScanBounds& bounds = question_.bounds;
  for (const IndexReadReply& reply : replies) {
    if (reply.last.empty()) continue;
    bool ends_sooner = bounds.precedes(reply.last, horizon_);
    if (planted(Plant::kIndexPastHorizon)) ends_sooner = !ends_sooner;
    if (horizon_.empty() || ends_sooner) horizon_ = reply.last;
  }
  for (IndexReadReply& reply : replies) {
    for (IndexReadReply::Entry& entry : reply.entries) {
      if (!horizon_.empty() && bounds.precedes(horizon_, entry.key)) break;
      const std::optional<EntryTarget> target = target_of_entry(*question_.index, entry.key);
      if (!target || !bounds.contains(entry.key)) continue;
      const size_t key_offset = entry.key.size() - target->key.size();
      candidates_.push_back(
          {std::move(entry.key), key_offset, target->token, size_t{1} << std::min<int>(entry.size_bits, 32)});
    }
  }
  std::sort(candidates_.begin(), candidates_.end(),
            [&bounds](const IndexCandidate& a, const IndexCandidate& b) {
              return bounds.precedes(a.entry, b.entry);
            });
}

void IndexPage::pass_answered() {
  for (; passed_ < candidates_.size(); ++passed_) {
    const auto get = gets_.find(candidates_[passed_].key());
    if (get == gets_.end()) return;
    const Status status = get->second.value_or(Status());
    if (planted(Plant::kIndexSkipsFailedGet)) continue;
    if (status.ok()) continue;
    failure_ = status;
    return;
  }
}

// Every key that should be listed at or before a covered position has had its get.
bool IndexPage::is_covered(std::string_view entry) const {
  if (passed_ == candidates_.size()) return horizon_.empty() || !question_.bounds.precedes(horizon_, entry);
  return passed_ > 0 && !question_.bounds.precedes(candidates_[passed_ - 1].entry, entry);
}

size_t IndexPage::covered_rows() const {
  return static_cast<size_t>(
      std::count_if(rows_.begin(), rows_.end(), [this](const auto& row) { return is_covered(row.first); }));
}

IndexPage::Round IndexPage::begin_gets(size_t weight_max) {
  pass_answered();
  asked_.clear();
  const size_t rows = covered_rows();
  if (!failure_.ok() || rows >= question_.limit || row_bytes_ >= kBytesOfIndexPage) return {};
  // Each stale entry makes the next round larger, so that many of them take few rounds.
  size_t wanted =
      std::min(question_.limit - rows + (gets_.size() - std::min(rows, gets_.size())), kIndexGetsAtOnce);
  if (!planted(Plant::kIndexNoBudget)) wanted = std::min(wanted, kGetsMax - gets_.size());
  const size_t bytes_max = question_.values ? 2 * kBytesOfIndexPage : kBytesOfIndexGetsAtOnce;
  Round round;
  size_t bytes = 0;
  for (size_t next = passed_; next < candidates_.size() && round.keys.size() < wanted; ++next) {
    const IndexCandidate& candidate = candidates_[next];
    if (gets_.contains(candidate.key())) continue;
    bytes += candidate.record_bytes_max;
    const size_t weight = round.weight + std::max(candidate.record_bytes_max, kGetWeightMin);
    if ((bytes > bytes_max || weight > weight_max) && !round.keys.empty()) break;
    round.weight = weight;
    gets_.emplace(round.keys.emplace_back(candidate.key()), std::nullopt);
    asked_.push_back(next);
  }
  awaited_ = round.keys.size();
  return round;
}

void IndexPage::on_get(size_t number, ClientReply reply) {
  const IndexCandidate& candidate = candidates_[asked_.at(number)];
  --awaited_;
  gets_.find(candidate.key())->second = reply.status;
  if (auto* result = std::get_if<GetResult>(&reply.body)) fetched_.push_back({candidate, std::move(*result)});
}

FetchedKeys IndexPage::take_fetched() {
  return {*question_.index, question_.bucket->is_consistent(), question_.bounds, std::exchange(fetched_, {})};
}

void IndexPage::add_rows(FetchedKeys fetched) {
  for (FetchedKeys::Key& key : fetched.keys) {
    if (key.positions.empty()) continue;
    const auto row = std::make_shared<const ScanEntry>(
        row_of(key.candidate.key(), std::move(key.result), question_.values));
    row_bytes_ += bytes_of_row(*row);
    for (std::string& position : key.positions) rows_.emplace(std::move(position), row);
  }
}

void IndexPage::fail_round(const Status& why) {
  for (const size_t asked : asked_) gets_.find(candidates_[asked].key())->second = why;
}

bool IndexPage::has_round_succeeded() const {
  return std::all_of(asked_.begin(), asked_.end(), [this](size_t asked) {
    return gets_.find(candidates_[asked].key())->second == Status();
  });
}

Result<ScanPage> IndexPage::finish() const {
  if (passed_ == 0 && !failure_.ok()) return failure_;
  std::vector<std::pair<std::string_view, const ScanEntry*>> covered;
  for (const auto& [position, row] : rows_) {
    if (is_covered(position)) covered.emplace_back(position, row.get());
  }
  if (question_.bounds.reverse) std::reverse(covered.begin(), covered.end());

  ScanPage page;
  size_t bytes = 0;
  for (const auto& [position, row] : covered) {
    if (page.entries.size() == question_.limit || bytes >= kBytesOfIndexPage) {
      page.after = page.entries.back().cursor;
      return page;
    }
    page.entries.emplace_back(*row).cursor = index_cursor(position);
    bytes += bytes_of_row(*row) + page.entries.back().cursor.size();
  }
  page.after = index_cursor(passed_ == candidates_.size() ? horizon_ : candidates_[passed_ - 1].entry);
  return page;
}

}  // namespace ringkv
