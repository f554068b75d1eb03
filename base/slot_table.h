// Holds the records of requests under way, with the time at which each wants to be looked at.
//
// The low bits of a request's number are the index of its slot, and the other bits are the slot's generation.
// A late message has an older number, so it can't reach the slot's next request. Records keep their
// addresses, and their memory is reused.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/plants.h"
#include "base/time.h"

namespace ringkv {

template <class Record>
class SlotTable {
 public:
  using Number = uint64_t;

  // `next` counts upwards, and never repeats a number. Numbers whose slots are taken are skipped.
  template <class Next, class... Arguments>
  Number add(Next next, Arguments&&... arguments) {
    if (2 * size_ >= slots_.size()) grow();
    if (spares_.empty()) spares_.push_back(std::make_unique<std::optional<Record>>());
    spares_.back()->emplace(std::forward<Arguments>(arguments)...);
    const Number number = free_number(next);
    slot_of(number) = {number, Time::max(), std::move(spares_.back())};
    spares_.pop_back();
    ++size_;
    return number;
  }

  // Gives the record a new number, so that answers to the old one find nothing.
  template <class Next>
  Number renumber(Number old, Next next) {
    Slot slot = std::exchange(slot_of(old), {});
    const Number number = slot.number = free_number(next);
    slot_of(number) = std::move(slot);
    return number;
  }

  Record* find(Number number) const {
    const Slot& slot = slots_[number & (slots_.size() - 1)];
    if (planted(Plant::kIgnoreGeneration) && slot.record) return &**slot.record;
    return slot.record && slot.number == number ? &**slot.record : nullptr;
  }
  Record& at(Number number) const {
    Record* record = find(number);
    CHECK(record != nullptr);
    return *record;
  }
  bool contains(Number number) const { return find(number) != nullptr; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  void erase(Number number) {
    CHECK(contains(number));
    Box record = std::exchange(slot_of(number), {}).record;
    if (--size_ == 0) {
      none_due_before_ = Time::max();
      if (slots_.size() > kSparesMax) slots_ = std::vector<Slot>(kSlotsMin);
    }
    record->reset();
    if (spares_.size() < kSparesMax) spares_.push_back(std::move(record));
  }
  Record take(Number number) {
    Record record = std::move(at(number));
    erase(number);
    return record;
  }

  // Returns all numbers in rising order.
  std::vector<Number> numbers() const {
    std::vector<Number> all;
    for (const Slot& slot : slots_) {
      if (slot.record) all.push_back(slot.number);
    }
    std::sort(all.begin(), all.end());
    return all;
  }

  // A slot keeps only its earliest time. This returns the later of the two times.
  Time wake_by(Number number, Time time) {
    Time& due = slot_of(number).due;
    none_due_before_ = std::min(none_due_before_, time);
    return time < due ? std::exchange(due, time) : time;
  }
  Time none_due_before() const { return none_due_before_; }
  // Returns the numbers whose time has come, in rising order, and clears their times. It looks at fewer than
  // four slots for each record that the table has held at once, and reads no record.
  std::vector<Number> take_due(Time now) {
    std::vector<Number> due;
    if (now < none_due_before_) return due;
    none_due_before_ = Time::max();
    for (Slot& slot : slots_) {
      if (slot.record && slot.due <= now) {
        due.push_back(slot.number);
        slot.due = Time::max();
      }
      none_due_before_ = std::min(none_due_before_, slot.due);
    }
    std::sort(due.begin(), due.end());
    return due;
  }

 private:
  static constexpr size_t kSlotsMin = 16;
  static constexpr size_t kSparesMax = 512;

  using Box = std::unique_ptr<std::optional<Record>>;
  struct Slot {
    Number number = 0;
    Time due = Time::max();
    Box record = nullptr;
  };

  Slot& slot_of(Number number) { return slots_[number & (slots_.size() - 1)]; }

  template <class Next>
  Number free_number(Next& next) {
    Number number = next();
    while (slot_of(number).record) number = next();
    return number;
  }

  void grow() {
    for (Slot& slot : std::exchange(slots_, std::vector<Slot>(2 * slots_.size()))) {
      if (slot.record) slot_of(slot.number) = std::move(slot);
    }
  }

  std::vector<Slot> slots_ = std::vector<Slot>(kSlotsMin);  // Its size is a power of two.
  std::vector<Box> spares_;
  size_t size_ = 0;
  Time none_due_before_ = Time::max();
};

}  // namespace ringkv
