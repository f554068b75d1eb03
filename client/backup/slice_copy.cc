#include "client/backup/slice_copy.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/ring/token.h"
#include "base/text.h"
#include "client/backup/bucket_walk.h"

namespace ringkv::backup {
namespace {

// A request for one key costs about as much as reading this many more keys in a page.
constexpr uint64_t kKeysPerSingleFetch = 8;
constexpr uint64_t kDenseChangesMin = 8;

}  // namespace

std::vector<TokenRange> spans_to_read(const CopyPlan& plan, uint32_t slice) {
  const TokenRange all{first_token_of_slice(slice), last_token_of_slice(slice)};
  if (plan.parent.manifests.empty()) return {all};
  // A value that expires changes no digest.
  const uint64_t expiry_ms = plan.parent.newest().slices.at(slice).state.first_expiry_ms;
  if (expiry_ms != 0 && expiry_ms <= plan.started_at_ms) return {all};
  const auto partitions = static_cast<uint32_t>(plan.is_unchanged.size());
  const Partition last_partition = partition_of(all.last, partitions);
  std::vector<TokenRange> spans;
  for (Partition partition = partition_of(all.first, partitions); partition <= last_partition; ++partition) {
    if (plan.is_unchanged[partition]) continue;
    const uint64_t first = std::max(all.first, first_token_of(partition, partitions));
    const uint64_t last =
        partition == last_partition ? all.last : first_token_of(partition + 1, partitions) - 1;
    if (spans.empty() || spans.back().last + 1 != first) spans.push_back({first, last});
    spans.back().last = last;
  }
  return spans;
}

SliceCopy::SliceCopy(PageReader& pages, const CopyPlan& plan, uint32_t slice, std::atomic<double>& share_done)
    : pages_(pages),
      plan_(plan),
      slice_(slice),
      share_done_(share_done),
      chain_(plan.parent, slice),
      writer_(plan.folder, slice) {}

// Passes the chain's keys for as long as `holds` is true of their position.
template <class Condition>
Status SliceCopy::pass_chain_while(Passed as, const Condition& holds) {
  for (; in_chain_ != nullptr && holds(in_chain_->position); in_chain_ = chain_.next()) {
    Status status = as == Passed::kGone ? writer_.write_gone(in_chain_->position) : keep_from_chain();
    if (!status.ok()) return status;
  }
  return chain_.status();
}

Result<Slice> SliceCopy::run() {
  const std::vector<TokenRange> spans = spans_to_read(plan_, slice_);
  if (spans.empty()) return Slice{plan_.parent.newest().slices.at(slice_).state};
  in_chain_ = chain_.next();
  for (const TokenRange span : spans) {
    Status status =
        pass_chain_while(Passed::kUnchanged, [span](const Position& at) { return at.token < span.first; });
    if (status.ok()) status = copy(span);
    if (status.ok())
      status = pass_chain_while(Passed::kGone, [span](const Position& at) { return at.token <= span.last; });
    if (!status.ok()) return status;
  }
  if (Status status = pass_chain_while(Passed::kUnchanged, [](const Position&) { return true; });
      !status.ok())
    return status;
  return writer_.finish();
}

// It lists keys without their values, until so many have changed that reading all values is cheaper.
Status SliceCopy::copy(TokenRange span) {
  bool has_values = plan_.parent.manifests.empty() || are_changes_dense();
  std::optional<KeyStream> stream(std::in_place, pages_, plan_.buckets, Position{span.first}, span.last,
                                  has_values);
  while (true) {
    const Result<std::optional<StreamedKey>> next = stream->next();
    if (!next.ok()) return next.status();
    const std::optional<StreamedKey>& found = *next;
    if (!found) return {};
    const Position& position = found->head.position;
    if (!has_values && are_changes_dense()) {
      has_values = true;
      stream.emplace(pages_, plan_.buckets, position, span.last, has_values);
      continue;
    }
    if (Status status = merge(*found, has_values); !status.ok()) return status;
    share_done_.store(static_cast<double>(position.token - first_token_of_slice(slice_)) /
                          static_cast<double>(last_token_of_slice(0)),
                      std::memory_order_relaxed);
  }
}

Status SliceCopy::merge(const StreamedKey& found, bool has_value) {
  const Position& position = found.head.position;
  if (Status status =
          pass_chain_while(Passed::kGone, [&position](const Position& at) { return at < position; });
      !status.ok())
    return status;
  ++keys_seen_;
  const bool is_in_chain = in_chain_ != nullptr && in_chain_->position == position;
  Status status;
  if (is_in_chain && in_chain_->hash == found.head.hash) {
    status = keep_from_chain();
  } else {
    ++keys_changed_;
    status = has_value ? write(found) : fetch(position, is_in_chain);
  }
  if (is_in_chain) in_chain_ = chain_.next();
  return status;
}

// The key may have changed again or vanished since it was listed.
Status SliceCopy::fetch(const Position& position, bool is_in_chain) {
  ExportOptions request = export_of_key(position);
  do {
    Result<ExportPage> page = pages_.read(request);
    if (!page.ok()) return page.status();
    if (!page->keys.empty()) {
      ExportedKey& found = page->keys.front();
      if (found.whole.key != position.key) break;
      return write({{position, std::move(found.hash)}, std::move(found.whole)});
    }
    request.after = std::move(page->after);
  } while (!request.after.empty());
  return is_in_chain ? writer_.write_gone(position) : Status();
}

Status SliceCopy::write(const StreamedKey& found) {
  if (const Status status = check_import(found.whole); !status.ok() && warning_.empty()) {
    warning_ = cat("a key of the bucket ", display_key(found.head.position.bucket),
                   " is in the backup, but a restore will refuse it: ", status.message());
  }
  written_partitions_.insert(
      partition_of(found.head.position.token, static_cast<uint32_t>(plan_.is_unchanged.size())));
  return writer_.write(found.head, found.whole);
}

Status SliceCopy::keep_from_chain() {
  if (Status status = pages_.check(); !status.ok()) return status;
  const Result<WholeKey> whole = chain_.read_value();
  return whole.ok() ? writer_.keep(in_chain_->position, *whole) : whole.status();
}

bool SliceCopy::are_changes_dense() const {
  return keys_changed_ >= kDenseChangesMin && keys_changed_ * kKeysPerSingleFetch > keys_seen_;
}

}  // namespace ringkv::backup
