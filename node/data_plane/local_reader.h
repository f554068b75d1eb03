// Answers a get on the thread that asks, from this node's own copy, without waking the loop.
//
// It reads a snapshot that the loop publishes, and only what the engine has in memory, so it never waits for
// the disk. If it cannot be sure of the answer, it returns nothing, and the get goes to the loop as usual.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "base/ring/ring_description.h"
#include "storage/change_marks.h"
#include "storage/engine/engine.h"
#include "storage/place.h"
#include "storage/record/record.h"

namespace ringkv {

class LocalReader {
 public:
  // A snapshot is valid as long as the ring stays the same and all copies of the node are complete.
  struct Snapshot {
    Engine* engine = nullptr;
    const ChangeMarks* marks = nullptr;
    Floor past_boots;  // fills the contexts that are stripped on disk
    Placement placement;
    uint64_t epoch = 0;
    size_t owners = 0;        // of each partition
    std::vector<bool> owned;  // by partition
    std::vector<BucketDescription> buckets;
    const RetiredBoots* retired = nullptr;  // It doesn't change while the snapshot is valid.
    std::vector<Mark> floor_marks = {};     // by partition; committed before the snapshot was made
    uint64_t sole_owner_mark = 0;           // of the registers that only this node owns
  };
  struct Counts {
    uint64_t gets = 0;
    uint64_t exists = 0;
    uint64_t of_registers = 0;  // how many of both were in consistent buckets
  };

  explicit LocalReader(const Clock& clock) : clock_(clock) {}

  // Any thread may call this.
  std::optional<ClientReply> get(const ClientGet& get);

  // ---- These are called on the loop.

  void publish(Snapshot snapshot);
  // When this returns, no thread uses the engine through this reader.
  void withdraw();
  bool is_published() const { return snapshot_ != nullptr; }
  // Expiry is judged by the cluster's time.
  void set_time(Moment moment);
  // Call this when another owner stamps a write of this key. That owner may acknowledge the write before the
  // local copy has it. From now on, only the loop serves gets of the key, and they must set
  // ClientGet::wants_confirmation.
  void note_forwarded(std::string_view bucket, std::string_view key);
  // Any thread may call this. It can also be true for a key that shares its hash with a forwarded one.
  bool was_forwarded(std::string_view bucket, std::string_view key) const;
  // Returns how many requests were answered since the last call.
  Counts take_counts();

 private:
  // A thread locks only its own stripe, so readers share no cache line that they write. The loop locks all.
  struct alignas(64) Stripe {
    std::mutex mutex;
    std::atomic<uint64_t> gets = 0;
    std::atomic<uint64_t> exists = 0;
    std::atomic<uint64_t> of_registers = 0;
  };
  static constexpr size_t kStripes = 32;
  static constexpr size_t kForwardedWords = size_t{1} << 14;  // Keys share their bits by a hash.

  void replace(std::unique_ptr<const Snapshot> snapshot);
  bool needs_only_one_copy(const ClientGet& get, const BucketDescription& bucket) const;
  std::optional<Record> committed_record(const Place& place) const;
  uint64_t time_for_expiry(const Record& record) const;
  ClientReply plain_reply(const ClientGet& get, const BucketDescription& bucket, const Place& place,
                          Record record) const;
  std::optional<ClientReply> register_reply(const ClientGet& get, std::string stored_bucket, Place place,
                                            Record record) const;

  const Clock& clock_;
  std::array<Stripe, kStripes> stripes_;
  std::unique_ptr<const Snapshot> snapshot_;
  std::atomic<int64_t> wall_ahead_micros_ = 0;  // wall time minus monotonic time
  std::vector<std::atomic<uint64_t>> forwarded_ = std::vector<std::atomic<uint64_t>>(kForwardedWords);
};

}  // namespace ringkv
