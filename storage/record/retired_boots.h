// The numbered list of retired boots, and the marks that stand for its beginnings in version vectors
// ("Retired boots" in docs/internals/versions.md).
//
// The list only grows, and a boot that it doesn't name is never covered. Restored directories can bring a
// second branch, so the batches form a tree. Pure. Only the const functions may be used by several threads.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <unordered_map>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"

namespace ringkv {

// In a version vector, a mark is an entry whose node is zero. Marks therefore come first.
constexpr bool is_mark(const Actor& actor) { return actor.node.value == 0; }

// Stands for every write of the boots in the first `number` batches of the list that has this digest.
struct Mark {
  uint64_t number = 0;  // zero: no mark
  uint64_t digest = 0;

  static Mark of(const Dot& entry) { return {entry.counter, entry.actor.boot.value}; }
  Dot entry() const { return {{NodeId(), Boot{digest}}, number}; }

  explicit operator bool() const { return number != 0; }
  friend auto operator<=>(const Mark&, const Mark&) = default;
};

struct RetiredBatch {
  static constexpr size_t kBootsMax = 16'384;

  Mark follows;              // no mark for the first batch
  std::vector<Actor> boots;  // in order, each once

  friend bool operator==(const RetiredBatch&, const RetiredBatch&) = default;
};

// The same bytes are stored, sent and hashed. A wrong field makes the reader fail.
void write_batch(const RetiredBatch& batch, ByteWriter& writer);
RetiredBatch read_batch(ByteReader& reader);

class RetiredBoots {
 public:
  // Returns false if the batch is known already, or follows one that is unknown.
  bool add(RetiredBatch batch);

  // The highest mark. The next batch follows it.
  Mark head() const { return head_; }
  bool knows(const Mark& mark) const { return index_of(mark) != kNone; }
  // Returns the mark of the batch before, or no mark.
  Mark before(const Mark& mark) const;
  // How many boots the mark covers.
  uint64_t boots_under(const Mark& mark) const;

  // A mark that is unknown here covers nothing.
  bool covers(const Mark& mark, const Actor& boot) const;
  // True if `other` is the same mark, or a lower one whose boots are all covered.
  bool covers(const Mark& mark, const Mark& other) const;
  // Returns the boots of other branches that the head doesn't cover.
  std::vector<Actor> boots_off_branch() const;

  // Batches are numbered in the order of their arrival, so each comes after the one that it follows.
  size_t size() const { return batches_.size(); }
  const RetiredBatch& batch(size_t index) const { return batches_[index].batch; }
  // True if a node whose head has that digest has this batch too.
  bool is_under_head(size_t index, uint64_t digest) const;

 private:
  static constexpr size_t kNone = std::numeric_limits<size_t>::max();

  struct Listed {
    RetiredBatch batch;
    Mark mark;
    size_t parent = kNone;
    size_t branch = kNone;  // the first batch of the unbranched run that this one is part of
    uint64_t boots_under = 0;
    bool is_followed = false;
  };
  struct ActorHash {
    size_t operator()(const Actor& actor) const { return actor.node.value * 31 + actor.boot.value; }
  };

  size_t index_of(const Mark& mark) const;
  bool leads_to(size_t index, size_t last) const;
  bool lists(size_t last, const Actor& boot) const;

  std::vector<Listed> batches_;
  std::unordered_map<uint64_t, size_t> by_digest_;
  std::unordered_multimap<Actor, size_t, ActorHash> by_boot_;  // A boot may be on several branches.
  Mark head_;
};

}  // namespace ringkv
