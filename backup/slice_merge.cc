#include "backup/slice_merge.h"

#include "base/text.h"

namespace ringkv::backup {

SliceMerge::SliceMerge(const PageReader& pages, const CopyPlan& plan, uint32_t slice,
                       std::atomic<double>& share_done)
    : pages_(pages),
      plan_(plan),
      slice_(slice),
      share_done_(share_done),
      chain_(plan.parent, slice),
      writer_(plan.folder, slice, plan.format) {}

Status SliceMerge::keep_before(Token token) {
  while (next_ != nullptr && next_->position.token < token) {
    if (Status status = keep_next(); !status.ok()) return status;
  }
  return chain_.status();
}

template <class Condition>
Status SliceMerge::remove_while(const Condition& holds) {
  for (; next_ != nullptr && holds(next_->position); next_ = chain_.next()) {
    if (Status status = writer_.write_gone(next_->position); !status.ok()) return status;
  }
  return chain_.status();
}

Status SliceMerge::remove_before(const SortKey& position) {
  return remove_while([&position](const SortKey& at) { return at < position; });
}

Status SliceMerge::remove_up_to(Token token) {
  return remove_while([token](const SortKey& at) { return at.token <= token; });
}

bool SliceMerge::has(const LineHead& head) const {
  return next_ != nullptr && next_->position == head.position && next_->hash == head.hash;
}

Status SliceMerge::take(const StreamedKey& found) {
  const SortKey& position = found.head.position;
  if (Status status = remove_before(position); !status.ok()) return status;
  reach(position.token);
  Status status;
  if (has(found.head)) {
    const Result<WholeKey> held = read_next();
    if (!held.ok()) return held.status();
    // Two lines without a fingerprint have the same hash, whatever they hold.
    const bool is_same = plan_.format < kThirdFormat || *held == found.whole;
    status = is_same ? writer_.keep(position, *held) : write(found);
  } else {
    status = write(found);
  }
  if (next_ != nullptr && next_->position == position) next_ = chain_.next();
  return status;
}

Result<Slice> SliceMerge::finish() {
  while (next_ != nullptr) {
    if (Status status = keep_next(); !status.ok()) return status;
  }
  if (!chain_.status().ok()) return chain_.status();
  return writer_.finish();
}

Result<Slice> SliceMerge::finish_unchanged() {
  const SliceState& state = plan_.parent.newest().slices.at(slice_).state;
  if (plan_.rules.has_expired(state.first_expiry_ms)) return finish();
  // This removes the file of an interrupted run.
  if (Status status = writer_.finish().status(); !status.ok()) return status;
  return Slice{state};
}

Status SliceMerge::keep_next() {
  const Result<WholeKey> held = read_next();
  if (!held.ok()) return held.status();
  const SortKey& position = next_->position;
  reach(position.token);
  Status status =
      plan_.rules.has_expired(*held) ? writer_.write_gone(position) : writer_.keep(position, *held);
  next_ = chain_.next();
  return status;
}

Result<WholeKey> SliceMerge::read_next() {
  if (Status status = pages_.check(); !status.ok()) return status;
  return chain_.read_value();
}

Status SliceMerge::write(const StreamedKey& found) {
  if (const Status status = check_import(found.whole); !status.ok() && warning_.empty()) {
    warning_ = cat("a key of the bucket ", display_key(found.head.position.bucket),
                   " is in the backup, but a restore will refuse it: ", status.message());
  }
  return writer_.write(found.head, found.whole);
}

void SliceMerge::reach(Token token) {
  const auto share =
      static_cast<double>(token - first_token_of_slice(slice_)) / static_cast<double>(last_token_of_slice(0));
  share_done_.store(share, std::memory_order_relaxed);
}

}  // namespace ringkv::backup
