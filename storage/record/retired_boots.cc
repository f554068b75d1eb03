// A batch; numbers without a size are varints:
//
//        number of the mark that it follows, u64 digest of that mark      both zero for the first batch
//        boots, then each: u64 node, u64 boot                             in order, each once
//
// The digest of its own mark is the first 8 bytes of the SHA-1 of these bytes, big-endian.
#include "storage/record/retired_boots.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/plants.h"
#include "base/ring/token.h"

namespace ringkv {
namespace {

constexpr size_t kRetiredBootBytes = 16;

Mark mark_of(const RetiredBatch& batch) {
  std::string bytes;
  ByteWriter writer(bytes);
  write_batch(batch, writer);
  return {batch.follows.number + 1, token_of(sha1_of(bytes))};
}

}  // namespace

void write_batch(const RetiredBatch& batch, ByteWriter& writer) {
  writer.varint(batch.follows.number);
  writer.u64(batch.follows.digest);
  writer.varint(batch.boots.size());
  for (const Actor& boot : batch.boots) {
    writer.u64(boot.node.value);
    writer.u64(boot.boot.value);
  }
}

RetiredBatch read_batch(ByteReader& reader) {
  RetiredBatch batch{.follows = {reader.varint(), reader.u64()}, .boots = {}};
  const size_t count = reader.count(kRetiredBootBytes);
  if (count > RetiredBatch::kBootsMax || (!batch.follows && batch.follows.digest != 0)) reader.fail();
  for (size_t i = 0; i < count && reader.ok(); ++i) {
    const Actor boot{{reader.u64()}, {reader.u64()}};
    if (is_mark(boot) || (i > 0 && boot <= batch.boots.back())) reader.fail();
    batch.boots.push_back(boot);
  }
  return batch;
}

bool RetiredBoots::add(RetiredBatch batch) {
  const size_t index = batches_.size();
  const size_t parent = index_of(batch.follows);
  if (batch.follows && parent == kNone) return false;
  const Mark mark = mark_of(batch);
  if (!by_digest_.try_emplace(mark.digest, index).second) return false;
  for (const Actor& boot : batch.boots) by_boot_.emplace(boot, index);
  const bool continues = parent != kNone && !std::exchange(batches_[parent].is_followed, true);
  const uint64_t boots = boots_under(batch.follows) + batch.boots.size();
  batches_.push_back({.batch = std::move(batch),
                      .mark = mark,
                      .parent = parent,
                      .branch = continues ? batches_[parent].branch : index,
                      .boots_under = boots});
  head_ = std::max(head_, mark);
  return true;
}

size_t RetiredBoots::index_of(const Mark& mark) const {
  const auto found = by_digest_.find(mark.digest);
  return found != by_digest_.end() && batches_[found->second].mark == mark ? found->second : kNone;
}

Mark RetiredBoots::before(const Mark& mark) const {
  const size_t index = index_of(mark);
  return index == kNone ? Mark() : batches_[index].batch.follows;
}

uint64_t RetiredBoots::boots_under(const Mark& mark) const {
  const size_t index = index_of(mark);
  return index == kNone ? 0 : batches_[index].boots_under;
}

// This takes one step for each fork on the way, and most lists have none.
bool RetiredBoots::leads_to(size_t index, size_t last) const {
  while (last != kNone && batches_[last].branch != batches_[index].branch)
    last = batches_[batches_[last].branch].parent;
  return last != kNone && index <= last;
}

bool RetiredBoots::is_under_head(size_t index, uint64_t digest) const {
  const auto head = by_digest_.find(digest);
  return head != by_digest_.end() && leads_to(index, head->second);
}

bool RetiredBoots::lists(size_t last, const Actor& boot) const {
  const auto [begin, end] = by_boot_.equal_range(boot);
  if (planted(Plant::kCoverUnlistedBoot) && begin == end) return last != kNone;
  return std::any_of(begin, end, [&](const auto& listed) { return leads_to(listed.second, last); });
}

bool RetiredBoots::covers(const Mark& mark, const Actor& boot) const { return lists(index_of(mark), boot); }

bool RetiredBoots::covers(const Mark& mark, const Mark& other) const {
  if (!other || other == mark) return true;
  const size_t last = index_of(mark);
  size_t index = index_of(other);
  if (other > mark || last == kNone || index == kNone) return false;
  for (; index != kNone && !leads_to(index, last); index = batches_[index].parent) {
    const std::vector<Actor>& boots = batches_[index].batch.boots;
    if (!std::all_of(boots.begin(), boots.end(), [&](const Actor& boot) { return lists(last, boot); }))
      return false;
  }
  return true;
}

std::vector<Actor> RetiredBoots::boots_off_branch() const {
  std::vector<Actor> boots;
  const size_t last = index_of(head_);
  if (batches_.size() == head_.number) return boots;
  for (size_t index = 0; index < batches_.size(); ++index) {
    if (leads_to(index, last)) continue;
    for (const Actor& boot : batches_[index].batch.boots) {
      if (!lists(last, boot)) boots.push_back(boot);
    }
  }
  return boots;
}

}  // namespace ringkv
