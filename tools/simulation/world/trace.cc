#include "tools/simulation/world/trace.h"

#include <array>
#include <cstring>

#include "ringkv/text.h"

namespace ringkv::simulation {
namespace {

constexpr size_t kLongBytes = 256;

uint64_t mix(uint64_t hash, uint64_t word) {
  hash = (hash ^ word) * 0x9E3779B97F4A7C15ULL;
  return hash ^ (hash >> 29);
}

uint64_t take_word(std::string_view& bytes) {
  uint64_t word = 0;
  std::memcpy(&word, bytes.data(), sizeof word);
  bytes.remove_prefix(sizeof word);
  return word;
}

// Microseconds since the simulation began.
int64_t micros(Time now) { return (now.time_since_epoch() - Duration(std::chrono::hours(1))).count(); }

}  // namespace

uint64_t hash_bytes(uint64_t start, std::string_view bytes) {
  uint64_t hash = mix(start, bytes.size());
  if (bytes.size() >= kLongBytes) {
    std::array<uint64_t, 8> lanes{};  // each waits for its own multiplications alone
    while (bytes.size() >= sizeof lanes) {
#pragma GCC unroll 8
      for (uint64_t& lane : lanes) lane = mix(lane, take_word(bytes));
    }
    for (const uint64_t lane : lanes) hash = mix(hash, lane);
  }
  while (bytes.size() >= sizeof(uint64_t)) hash = mix(hash, take_word(bytes));
  uint64_t rest = 0;
  if (!bytes.empty()) std::memcpy(&rest, bytes.data(), bytes.size());
  return mix(hash, rest);
}

void Trace::add(Time now, std::string_view who, std::string_view what, std::string_view bytes) {
  add(now, who, what, hash_bytes(0, bytes), bytes.size());
}

void Trace::add(Time now, std::string_view who, std::string_view what, uint64_t bytes_hash, size_t bytes) {
  hash_ = mix(hash_, static_cast<uint64_t>(micros(now)));
  hash_ = hash_bytes(hash_bytes(hash_, who), what);
  hash_ = mix(hash_, bytes_hash);
  if (out_ == nullptr) return;
  *out_ << micros(now) << ' ' << who << ' ' << what;
  if (bytes > 0) *out_ << ' ' << bytes << " bytes " << hex(bytes_hash);
  *out_ << '\n';
}

void Trace::remark(Time now, std::string_view who, std::string_view room, std::string_view message) {
  if (out_ != nullptr) *out_ << micros(now) << ' ' << who << " [" << room << "] " << message << '\n';
}

}  // namespace ringkv::simulation
