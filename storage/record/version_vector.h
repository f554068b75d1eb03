// A version vector: for each actor, all events up to a counter (Dynamo paper, section 4.4, "vector clock";
// with one entry an actor, Almeida et al., "Dotted version vectors", 2012).
//
// An entry may be a mark, which covers many retired boots (retired_boots.h). A vector needs the node's list
// to read its marks. One that was just decoded has no list, and treats them as ordinary entries.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "storage/record/retired_boots.h"

namespace ringkv {

class VersionVector {
 public:
  struct Entry {
    Actor actor;
    uint64_t counter = 0;  // > 0

    friend bool operator==(const Entry&, const Entry&) = default;
  };

  VersionVector() = default;
  explicit VersionVector(std::vector<Entry> entries)
      : entries_(std::move(entries)) {}  // in order, each actor once

  // The list is borrowed. Copies of this vector use it too, and so does a vector that joins this one.
  void read_marks_by(const RetiredBoots* retired) { retired_ = retired; }
  const RetiredBoots* retired() const { return retired_; }

  bool covers(const Dot& dot) const {
    return counter_of(dot.actor) >= dot.counter || (has_marks() && marks_cover(dot));
  }
  bool covers(const VersionVector& other) const;

  uint64_t counter_of(const Actor& actor) const;  // 0: no entry names this actor, though a mark may cover it

  void raise(const Actor& actor, uint64_t counter);  // to at least `counter`; 0 does nothing
  void join(const VersionVector& other);

  bool has_marks() const { return !entries_.empty() && is_mark(entries_.front().actor); }
  // Returns the highest mark that the list knows, or no mark.
  Mark highest_mark() const;
  // Whether a mark covers the boot of this dot, or covers the other mark that it is.
  bool marks_cover(const Dot& dot) const;
  // Adds the mark, and drops the entries that it covers.
  void add_mark(const Mark& mark);
  // Drops the entries that a mark covers. The vector still covers the same dots.
  void shorten();
  // Returns whether there were marks that the list doesn't know.
  bool drop_unknown_marks();

  // Drops every entry for which `drop(entry)` is true.
  template <class Predicate>
  void erase_if(Predicate drop) {
    std::erase_if(entries_, drop);
  }

  const std::vector<Entry>& entries() const { return entries_; }  // in order of actor
  bool empty() const { return entries_.empty(); }

  friend bool operator==(const VersionVector& a, const VersionVector& b) { return a.entries_ == b.entries_; }

 private:
  bool joined_in_place(const VersionVector& other);

  std::vector<Entry> entries_;
  const RetiredBoots* retired_ = nullptr;
};

}  // namespace ringkv
