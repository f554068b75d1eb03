#include "backup/restore/key_indexer.h"

#include <algorithm>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/check.h"

namespace ringkv::backup {
namespace {

constexpr size_t kEntriesOfChunk = 1024;
constexpr size_t kBytesOfChunk = kEntriesOfChunk * sizeof(KeyIndex::Entry);
static_assert(std::is_trivially_copyable_v<KeyIndex::Entry>);

}  // namespace

Result<KeyIndex> KeyIndexer::next() {
  CHECK(next_ < spans_.size());
  const size_t number = next_++;
  if (spans_.size() == 1 || !changes_tokens(chain_, selection_)) {
    Entries entries;
    const Status walked = walk(spans_[number], [&entries](const KeyIndex::Entry& entry) {
      entries.push_back(entry);
      return Status();
    });
    if (!walked.ok()) return walked;
    return KeyIndex(std::move(entries));
  }
  if (number == 0) {
    groups_.resize(spans_.size());
    const Status walked = walk({}, [this](const KeyIndex::Entry& entry) { return add_to_its_span(entry); });
    if (!walked.ok()) return walked;
  }
  return read_back(std::exchange(groups_[number], {}));
}

Status KeyIndexer::walk(const TokenSpan& span,
                        const std::function<Status(const KeyIndex::Entry&)>& visit) const {
  BackupProgress progress{.phase = "indexing"};
  return walk_selection(chain_, selection_, span, [&](const SelectedKey& selected) {
    if (!selected.whole.siblings.empty()) {
      if (Status status = visit(KeyIndex::entry_of(selected)); !status.ok()) return status;
    }
    progress = {progress.phase, progress.keys + 1, progress.bytes + payload_bytes(selected.whole),
                selected.share_done};
    return !on_progress_ || on_progress_(progress) ? Status() : stopped_by_caller();
  });
}

Status KeyIndexer::add_to_its_span(const KeyIndex::Entry& entry) {
  const auto its_span = std::partition_point(
      spans_.begin(), spans_.end(), [&entry](const TokenSpan& one) { return one.last < entry.token; });
  Group& group = groups_.at(static_cast<size_t>(its_span - spans_.begin()));
  group.rest.push_back(entry);
  if (group.rest.size() < kEntriesOfChunk) return {};
  if (!file_) {
    Result<File> created = File::create_temporary();
    if (!created.ok()) return created.status();
    file_.emplace(*std::move(created));
  }
  group.chunks.push_back(file_bytes_);
  file_bytes_ += static_cast<off_t>(kBytesOfChunk);
  Status written = file_->write({reinterpret_cast<const char*>(group.rest.data()), kBytesOfChunk});
  group.rest.clear();
  return written;
}

Result<KeyIndex> KeyIndexer::read_back(Group group) {
  Entries entries = std::move(group.rest);
  size_t filled = entries.size();
  entries.resize(filled + group.chunks.size() * kEntriesOfChunk);
  for (const off_t chunk : group.chunks) {
    CHECK(file_.has_value());
    const Status read = file_->read_at(chunk, reinterpret_cast<char*>(&entries[filled]), kBytesOfChunk);
    if (!read.ok()) return read;
    filled += kEntriesOfChunk;
  }
  return KeyIndex(std::move(entries));
}

}  // namespace ringkv::backup
