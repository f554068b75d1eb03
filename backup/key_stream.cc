#include "backup/key_stream.h"

#include <algorithm>

namespace ringkv::backup {
namespace {

constexpr size_t kStreamHeldBytesMax = size_t{4} << 20;

}  // namespace

KeyStream::KeyStream(PageReader& pages, const std::vector<std::string>& buckets, const SortKey& first,
                     uint64_t last_token, bool values)
    : pages_(pages), share_bytes_(kStreamHeldBytesMax / std::max<size_t>(buckets.size(), 1)) {
  for (const std::string& name : buckets) {
    // The keys that an earlier bucket has at the first token lie before `first`.
    const bool is_earlier = name < first.bucket;
    if (is_earlier && first.token == last_token) continue;
    const uint64_t first_token = is_earlier ? first.token + 1 : first.token;
    turns_.emplace(first_token, buckets_.size());
    buckets_.push_back({{.bucket = name,
                         .first_token = first_token,
                         .last_token = last_token,
                         .limit = kFirstPageKeys,
                         .values = values,
                         .first_key = name == first.bucket ? first.key : ""}});
  }
}

Result<std::optional<StreamedKey>> KeyStream::next() {
  while (!turns_.empty()) {
    const size_t index = turns_.top().second;
    turns_.pop();
    Bucket& bucket = buckets_[index];
    while (bucket.held.empty() && !bucket.has_ended) {
      if (Status status = read_page(bucket); !status.ok()) return status;
    }
    if (bucket.held.empty()) continue;
    const uint64_t token = bucket.held.back().token;
    if (!turns_.empty() && turns_.top() < Turn(token, index)) {
      wait_for_turn(index, token);
      continue;
    }
    ExportedKey exported = std::move(bucket.held.back());
    bucket.held.pop_back();
    bucket.held_bytes -= bytes_of(exported);
    wait_for_turn(index, bucket.held.empty() ? token : bucket.held.back().token);
    LineHead head{{token, bucket.request.bucket, exported.whole.key}, std::move(exported.hash)};
    return std::optional(StreamedKey{std::move(head), std::move(exported.whole)});
  }
  return std::optional<StreamedKey>();
}

Status KeyStream::read_page(Bucket& bucket) {
  Result<SelectedPage> page = pages_.read(bucket.request);
  if (!page.ok()) return page.status();
  bucket.has_ended = page->after.empty();
  bucket.request.after = std::move(page->after);
  bucket.held = std::move(page->keys);
  if (bucket.held.empty()) return {};
  std::reverse(bucket.held.begin(), bucket.held.end());
  for (const ExportedKey& exported : bucket.held) bucket.held_bytes += bytes_of(exported);
  bucket.request.limit = page_keys_after(bucket.held.size(), bucket.held_bytes, share_bytes_);
  return {};
}

void KeyStream::keep_to_share(Bucket& bucket) const {
  auto kept = bucket.held.begin();
  for (; bucket.held_bytes > share_bytes_; ++kept) {
    bucket.held_bytes -= bytes_of(*kept);
    bucket.request.first_token = kept->token;
    bucket.request.after.clear();
    bucket.request.first_key = kept->whole.key;
    bucket.has_ended = false;
  }
  bucket.held.erase(bucket.held.begin(), kept);
}

void KeyStream::wait_for_turn(size_t index, uint64_t token) {
  // The bucket whose turn is next may keep its page, because it is only one.
  if (!turns_.empty() && turns_.top() < Turn(token, index)) keep_to_share(buckets_[index]);
  turns_.emplace(token, index);
}

}  // namespace ringkv::backup
