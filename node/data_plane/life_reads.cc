#include "node/data_plane/life_reads.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace ringkv {
namespace {

using Amount = DiskReads::Amount;

constexpr size_t kLittleBytes = size_t{16} << 10;
constexpr size_t kShortSliceRecordsMax = 128;
// This is 1/256 of the ring. One in 128 unrelated keys comes so close to the one before.
constexpr Token kNearTokens = Token{1} << 56;

// Moves what a worker has found into its answer.
template <class Found, class Value>
void take(Result<Found> found, Value& value, Status& status) {
  if (found.ok()) {
    value = *std::move(found);
  } else {
    status = found.status();
  }
}

void read_into(Engine& engine, const ReadRecord& read, Caching caching, RecordRead& result) {
  const std::string& key = read.place.storage_key;
  if (read.hint_for) return take(read_hint(engine, read.hint_for, key), result.bytes, result.status);
  FoundRecord found;
  take(read_record(engine, key, read.sum_leaf, read.ring_partitions, caching), found, result.status);
  result.bytes = std::move(found.bytes);
  result.sums = std::move(found.sums);
}

// Within a group, a step takes every record that it looks at. So `records_max` bounds its time.
bool is_short(const ScanStep& step) {
  return step.bounds.only_token() && !step.sum_leaves && step.records_max <= kShortSliceRecordsMax;
}

Amount amount_of(const ScanSlice& slice) {
  size_t bytes = 0;
  for (const ScanRecord& record : slice.records) bytes += record.bytes.size();
  return bytes <= kLittleBytes ? Amount::kLittle : Amount::kMuch;
}

Status passed_over() { return unavailable("timed out while waiting for a disk read"); }

}  // namespace

// Keys lie by their hash, so the rest of a record's block is seldom of use. That is different for a client
// that works through the pages of a scan, as FLUSHDB does. Each owner sees that from the tokens alone.
void LifeReads::read(ReadRecord read) {
  const Token before = std::exchange(last_token_, read.place.token);
  const bool is_near = std::max(before, last_token_) - std::min(before, last_token_) < kNearTokens;
  const Caching caching = is_near ? Caching::kOn : Caching::kOff;
  auto result = std::make_shared<RecordRead>();
  result->ticket = read.ticket;
  const Time deadline = read.deadline;
  reads_.add(deadline, {[read = std::move(read), caching, result](Engine& engine) {
                          read_into(engine, read, caching, *result);
                          const bool is_little = result->bytes.size() <= kLittleBytes && result->sums.empty();
                          return is_little ? Amount::kLittle : Amount::kMuch;
                        },
                        [this, result](bool in_time) {
                          if (!in_time) result->status = passed_over();
                          on_read_(std::move(*result));
                        }});
}

void LifeReads::read(ReadSlice read) {
  if (read.step.selection)
    return read_for_backup(nullptr, {}, std::move(read),
                           [this](SliceRead found) { on_read_(std::move(found)); });
  auto result = std::make_shared<SliceRead>();
  result->ticket = read.ticket;
  const bool has_company = is_short(read.step);
  DiskReads::Read job{[step = std::move(read.step), result, has_company](Engine& engine) {
                        take(scan_slice(engine, step), result->slice, result->status);
                        return has_company ? amount_of(result->slice) : Amount::kMuch;
                      },
                      [this, result](bool in_time) {
                        if (!in_time) result->status = passed_over();
                        on_read_(std::move(*result));
                      }};
  if (has_company) return reads_.add(read.deadline, std::move(job));
  reads_.add_alone(read.deadline, std::move(job));
}

void LifeReads::read_for_backup(Engine* pin, Duration pin_age, ReadSlice read,
                                std::function<void(SliceRead)> then) {
  auto result = std::make_shared<SliceRead>(SliceRead{.ticket = read.ticket});
  DiskReads::Read job{[pin, step = std::move(read.step), result](Engine& live) {
                        take(scan_slice(pin != nullptr ? *pin : live, step), result->slice, result->status);
                        return Amount::kMuch;
                      },
                      [this, result, pin_age, then = std::move(then)](bool in_time) {
                        if (!in_time) result->status = passed_over();
                        const ScanSlice& slice = result->slice;
                        backup_pace_.on_read(
                            {.seeks = 1, .records = slice.records_seen, .bytes = slice.bytes_seen}, pin_age,
                            clock_.now());
                        then(std::move(*result));
                      }};
  const auto start = [this, deadline = read.deadline, job = std::move(job)] {
    reads_.add_alone(deadline, job);
  };
  backup_pace_.add(read.deadline, start, clock_.now());
}

void LifeReads::read(DiskJob job) {
  auto result = std::make_shared<JobDone>(JobDone{std::move(job)});
  DiskReads::Read read{[result](Engine& engine) {
                         result->status = result->job.work(engine);
                         return Amount::kMuch;
                       },
                       [this, result](bool in_time) {
                         if (!in_time) result->status = passed_over();
                         on_read_(std::move(*result));
                       }};
  if (!result->job.deadline) return reads_.add_in_background(std::move(read));
  reads_.add_alone(*result->job.deadline, std::move(read));
}

template <class Answer, class Work>
void LifeReads::read_in_background(uint64_t ticket, Work work) {
  auto result = std::make_shared<Answer>();
  result->ticket = ticket;
  reads_.add_in_background({[result, work = std::move(work)](Engine& engine) {
                              work(engine, *result);
                              return Amount::kMuch;
                            },
                            [this, result](bool) { on_read_(std::move(*result)); }});
}

void LifeReads::read(ReadRange read) {
  read_in_background<RangeRead>(read.ticket,
                                [step = std::move(read.step)](Engine& engine, RangeRead& result) {
                                  take(range_slice(engine, step), result.slice, result.status);
                                });
}

void LifeReads::read(ReadHint read) {
  read_in_background<HintRead>(read.ticket, [read](Engine& engine, HintRead& result) {
    take(read_hint(engine, read.intended, read.storage_key), result.record, result.status);
  });
}

void LifeReads::read(ReadHints read) {
  read_in_background<HintsRead>(read.ticket,
                                [step = std::move(read.step)](Engine& engine, HintsRead& result) {
                                  take(hint_slice(engine, step), result.slice, result.status);
                                });
}

void LifeReads::read(ReadTransient read) {
  read_in_background<TransientRead>(read.ticket,
                                    [step = std::move(read.step)](Engine& engine, TransientRead& result) {
                                      take(due_slice(engine, step), result.slice, result.status);
                                    });
}

}  // namespace ringkv
