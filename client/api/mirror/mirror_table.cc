#include "client/api/mirror/mirror_table.h"

#include <algorithm>
#include <bitset>
#include <thread>
#include <utility>

#include "base/requests/revision_context.h"

namespace ringkv {
namespace {

// Two reads of an unchanged key can have different contexts.
bool is_same_state(const ScanEntry& a, const ScanEntry& b) {
  return a.values == b.values && a.expires_at_ms == b.expires_at_ms && a.type == b.type &&
         a.entries == b.entries && revision_in(a.context.bytes()) == revision_in(b.context.bytes());
}

}  // namespace

void MirrorTable::Index::set(const Row& row) {
  rows.erase(row->entry.key);
  if (!row->deleted()) rows.emplace(row->entry.key, row);
}

std::vector<MirrorTable::Difference> MirrorTable::apply(GroupChanges answer) {
  Index& back = indexes_[1 - front_];
  while (back.readers != 0) std::this_thread::yield();
  for (const Row& row : std::exchange(missing_in_back_, {})) back.set(row);

  std::vector<Difference> differences;
  const auto take = [&](GroupChange change) {
    const auto old = back.rows.find(change.entry.key);
    const bool is_new = old == back.rows.end();
    const Row& row = missing_in_back_.emplace_back(std::make_shared<GroupChange>(std::move(change)));
    if (is_new ? !row->deleted() : !is_same_state(old->second->entry, row->entry))
      differences.push_back({{row, &row->entry}, is_new});
    back.set(row);
  };
  for (GroupChange& change : answer.changes) take(std::move(change));
  if (!answer.replaced.empty()) {
    std::bitset<kGroupSlices> replaced;
    for (const uint32_t slice : answer.replaced) replaced.set(slice);
    for (const auto& [key, row] : indexes_[front_].rows) {
      // If both indexes still have the same row, the answer has not listed its key.
      const auto kept = replaced[row->slice] ? back.rows.find(key) : back.rows.end();
      if (kept != back.rows.end() && kept->second == row) take({.entry = {.key = row->entry.key}});
    }
  }
  front_ = 1 - front_;
  return differences;
}

std::unique_ptr<const MirrorTable::Index, MirrorTable::Leave> MirrorTable::enter() const {
  while (true) {
    const size_t front = front_;
    ++indexes_[front].readers;
    std::unique_ptr<const Index, Leave> index(&indexes_[front]);
    if (front_ == front) return index;
  }
}

Mirror::Entry MirrorTable::get(std::string_view key) const {
  const auto index = enter();
  const auto found = index->rows.find(key);
  return found == index->rows.end() ? nullptr : Mirror::Entry(found->second, &found->second->entry);
}

std::vector<Mirror::Entry> MirrorTable::entries() const {
  std::vector<Mirror::Entry> all;
  for (const auto index = enter(); const auto& [key, row] : index->rows) all.emplace_back(row, &row->entry);
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a->key < b->key; });
  return all;
}

size_t MirrorTable::size() const { return enter()->rows.size(); }

}  // namespace ringkv
