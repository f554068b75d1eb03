#include "client/backup/restore/key_indexer.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/check.h"

namespace ringkv::backup {
namespace {

constexpr size_t kEntriesOfChunk = 1024;
constexpr size_t kBytesOfChunk = kEntriesOfChunk * sizeof(KeyIndex::Entry);

}  // namespace

Result<KeyIndex> KeyIndexer::index_of(const TokenSpan& span) {
  if (spans_.size() == 1 || !changes_tokens(chain_, selection_)) {
    Entries entries;
    const Status walked = walk(span, [&entries](const KeyIndex::Entry& entry) {
      entries.push_back(entry);
      return Status();
    });
    if (!walked.ok()) return walked;
    return KeyIndex(std::move(entries));
  }
  if (sorted_.empty()) {
    sorted_.resize(spans_.size());
    const Status walked = walk({}, [this](const KeyIndex::Entry& entry) { return add_to_its_span(entry); });
    if (!walked.ok()) return walked;
  }
  return read_back(std::exchange(sorted_span_of(span.first), {}));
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

KeyIndexer::SortedSpan& KeyIndexer::sorted_span_of(uint64_t token) {
  const auto span = std::partition_point(spans_.begin(), spans_.end(),
                                         [token](const TokenSpan& one) { return one.last < token; });
  return sorted_.at(static_cast<size_t>(span - spans_.begin()));
}

Status KeyIndexer::add_to_its_span(const KeyIndex::Entry& entry) {
  SortedSpan& span = sorted_span_of(entry.token);
  span.rest.push_back(entry);
  if (span.rest.size() < kEntriesOfChunk) return {};
  if (!file_) {
    Result<File> created = File::create_temporary();
    if (!created.ok()) return created.status();
    file_.emplace(*std::move(created));
  }
  span.chunks.push_back(file_bytes_);
  file_bytes_ += static_cast<off_t>(kBytesOfChunk);
  Status written = file_->write({reinterpret_cast<const char*>(span.rest.data()), kBytesOfChunk});
  span.rest.clear();
  return written;
}

Result<KeyIndex> KeyIndexer::read_back(SortedSpan span) {
  Entries entries = std::move(span.rest);
  size_t filled = entries.size();
  entries.resize(filled + span.chunks.size() * kEntriesOfChunk);
  for (const off_t chunk : span.chunks) {
    CHECK(file_.has_value());
    const Status read = file_->read_at(chunk, reinterpret_cast<char*>(&entries[filled]), kBytesOfChunk);
    if (!read.ok()) return read;
    filled += kEntriesOfChunk;
  }
  return KeyIndex(std::move(entries));
}

}  // namespace ringkv::backup
