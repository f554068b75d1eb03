#include "backup/listed_copy.h"

#include <optional>
#include <utility>

#include "backup/bucket_walk.h"
#include "backup/key_stream.h"

namespace ringkv::backup {
namespace {

// A request for one key costs about as much as reading this many more keys in a page.
constexpr uint64_t kKeysPerSingleFetch = 8;
constexpr uint64_t kDenseChangesMin = 8;

// The key may have changed again or vanished since it was listed. If it has vanished, the next key removes
// it.
Status fetch_key(PageReader& pages, const SortKey& position, SliceMerge& merge) {
  ExportOptions request = export_of_key(position);
  do {
    Result<SelectedPage> page = pages.read(request);
    if (!page.ok()) return page.status();
    if (!page->keys.empty()) {
      ExportedKey& found = page->keys.front();
      if (found.whole.key != position.key) break;
      return merge.take({{position, std::move(found.hash)}, std::move(found.whole)});
    }
    request.after = std::move(page->after);
  } while (!request.after.empty());
  return {};
}

}  // namespace

// It lists keys without their values, until so many have changed that reading all values is cheaper.
Result<Slice> copy_by_listing(PageReader& pages, const CopyPlan& plan, SliceMerge& merge) {
  const Token last = last_token_of_slice(merge.slice());
  bool has_values = plan.is_full();
  std::optional<KeyStream> stream(std::in_place, pages, plan.buckets,
                                  SortKey{first_token_of_slice(merge.slice())}, last, has_values);
  uint64_t keys_seen = 0;
  uint64_t keys_changed = 0;
  while (true) {
    const Result<std::optional<StreamedKey>> next = stream->next();
    if (!next.ok()) return next.status();
    const std::optional<StreamedKey>& found = *next;
    if (!found) break;
    const SortKey& position = found->head.position;
    if (!has_values && keys_changed >= kDenseChangesMin && keys_changed * kKeysPerSingleFetch > keys_seen) {
      has_values = true;
      stream.emplace(pages, plan.buckets, position, last, has_values);
      continue;
    }
    if (Status status = merge.remove_before(position); !status.ok()) return status;
    const bool has_changed = !merge.has(found->head);
    ++keys_seen;
    keys_changed += has_changed ? 1 : 0;
    Status status = has_changed && !has_values ? fetch_key(pages, position, merge) : merge.take(*found);
    if (!status.ok()) return status;
  }
  if (Status status = merge.remove_up_to(last); !status.ok()) return status;
  return merge.finish();
}

}  // namespace ringkv::backup
