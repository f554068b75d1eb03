// RocksDB's log ("Write Ahead Log File Format" in its wiki) is blocks of 32 KiB. No record crosses a block:
// larger ones are cut into fragments, and up to 6 bytes at the end of a block stay unused.
//
//   u32 masked CRC-32C of type and payload | u16 length | u8 type (full, first, middle, last) | payload
//
// The payloads of a record's fragments are a batch: u64 sequence number of its first change | u32 changes | …
#include "storage/rocksdb/rocksdb_log.h"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/text.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr size_t kBlockBytes = 32768;
constexpr size_t kHeaderBytes = 7;
enum RecordType : uint8_t { kFull = 1, kFirst = 2, kMiddle = 3, kLast = 4 };

constexpr size_t kBatchHeaderBytes = 12;
// Of no type that RocksDB knows, and with a wrong checksum.
constexpr std::string_view kPlainlyDamagedHeader("\0\0\0\0\0\0\x7F", kHeaderBytes);

uint32_t masked_crc32c(std::string_view bytes) {
  const uint32_t crc = crc32c(bytes);
  return ((crc >> 15) | (crc << 17)) + 0xA282EAD8U;
}

enum class Shape { kIntact, kUnusedEnd, kZeros, kTruncated, kDamaged, kUnreadable };

struct PhysicalRecord {
  Shape shape;
  uint8_t type = 0;
  size_t bytes = 0;
};

bool all_zero(std::string_view bytes) { return bytes.find_first_not_of('\0') == std::string_view::npos; }

// What stands at `at` in a block; only the last block of a file may be short.
PhysicalRecord record_at(std::string_view block, size_t at) {
  const bool last_block = block.size() < kBlockBytes;
  const std::string_view rest = block.substr(at);
  if (kBlockBytes - at < kHeaderBytes) return {Shape::kUnusedEnd};
  if (rest.size() < kHeaderBytes) return {Shape::kTruncated};
  if (all_zero(rest)) return {Shape::kZeros};  // room that was allocated and never written

  uint32_t crc;
  uint16_t length;
  std::memcpy(&crc, rest.data(), sizeof crc);
  std::memcpy(&length, rest.data() + 4, sizeof length);
  const auto type = static_cast<uint8_t>(rest[6]);
  if (type < kFull || type > kLast || at + kHeaderBytes + length > kBlockBytes) return {Shape::kDamaged};
  if (kHeaderBytes + length > rest.size()) {
    // A record that is all there, but for its length, wasn't torn.
    const bool complete = masked_crc32c(rest.substr(6)) == crc;
    return {last_block && !complete ? Shape::kTruncated : Shape::kDamaged};
  }
  if (masked_crc32c(rest.substr(6, 1 + length)) != crc) return {Shape::kDamaged};
  return {Shape::kIntact, type, kHeaderBytes + length};
}

bool holds_intact_record(std::string_view block, size_t from) {
  for (size_t at = from; at + kHeaderBytes <= block.size(); ++at) {
    if (record_at(block, at).shape == Shape::kIntact) return true;
  }
  return false;
}

struct Fault {
  Shape shape = Shape::kIntact;  // kIntact: none
  uint64_t offset = 0;
};

// The sequence numbers of a log's whole batches.
class Batches {
 public:
  void take(std::string_view fragment, bool is_last, uint64_t end_offset) {
    header_ += fragment.substr(0, kBatchHeaderBytes - header_.size());
    if (!is_last) return;
    ByteReader reader(header_);
    const uint64_t sequence = reader.u64();
    if (!first_) first_ = sequence;
    next_ = sequence + reader.u32();
    end_offset_ = end_offset;
    header_.clear();
  }

  // Also where there is none: the log had bytes.
  bool stop_short_of(const Batches& later) const { return later.first_ && next_ < *later.first_; }

  // Where another record would begin.
  uint64_t end_offset() const {
    const uint64_t left = kBlockBytes - end_offset_ % kBlockBytes;
    return end_offset_ + (left < kHeaderBytes ? left : 0);
  }

 private:
  std::string header_;  // of the one that has begun
  std::optional<uint64_t> first_;
  uint64_t next_ = 0;
  uint64_t end_offset_ = 0;
};

// The first fault of one log file, and the batches before it.
Fault first_fault(const fs::path& path, Batches& batches) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return {Shape::kUnreadable, 0};
  std::string buffer(kBlockBytes, '\0');
  bool in_fragments = false;
  std::optional<uint64_t> zeros_from;
  uint64_t block_offset = 0;
  while (true) {
    file.read(buffer.data(), kBlockBytes);
    if (file.bad()) return {Shape::kUnreadable, block_offset};
    const std::string_view block(buffer.data(), static_cast<size_t>(file.gcount()));
    if (zeros_from && !all_zero(block)) return {Shape::kDamaged, *zeros_from};
    for (size_t at = 0; at < block.size() && !zeros_from;) {
      const PhysicalRecord record = record_at(block, at);
      if (record.shape == Shape::kUnusedEnd) break;
      if (record.shape == Shape::kZeros) {
        zeros_from = block_offset + at;
        break;
      }
      const bool continues = record.type == kMiddle || record.type == kLast;
      if (record.shape == Shape::kTruncated && holds_intact_record(block, at + 1)) {
        return {Shape::kDamaged, block_offset + at};
      }
      if (record.shape != Shape::kIntact) return {record.shape, block_offset + at};
      if (continues != in_fragments) return {Shape::kDamaged, block_offset + at};
      in_fragments = record.type == kFirst || record.type == kMiddle;
      batches.take(block.substr(at + kHeaderBytes, record.bytes - kHeaderBytes), !in_fragments,
                   block_offset + at + record.bytes);
      at += record.bytes;
    }
    block_offset += block.size();
    if (block.size() < kBlockBytes) break;
  }
  if (in_fragments) return {Shape::kTruncated, block_offset};
  return {};
}

std::vector<std::pair<uint64_t, fs::path>> logs_in_order(const fs::path& directory) {
  std::vector<std::pair<uint64_t, fs::path>> logs;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(directory, error)) {
    const std::string number = entry.path().stem().string();
    const bool is_log =
        entry.path().extension() == ".log" && number.find_first_not_of("0123456789") == std::string::npos;
    if (is_log && entry.file_size(error) != 0)
      logs.emplace_back(std::strtoull(number.c_str(), nullptr, 10), entry.path());
  }
  std::sort(logs.begin(), logs.end());
  return logs;
}

struct Log {
  fs::path path;
  Fault fault;
};

// One that ends between two records is damaged there if the next doesn't go on where it has stopped.
std::vector<Log> read_logs(const fs::path& directory) {
  std::vector<Log> logs;
  Batches before;
  for (const auto& [number, path] : logs_in_order(directory)) {
    Batches batches;
    const Fault fault = first_fault(path, batches);
    if (!logs.empty() && logs.back().fault.shape == Shape::kIntact && before.stop_short_of(batches))
      logs.back().fault = {Shape::kDamaged, before.end_offset()};
    logs.push_back({path, fault});
    before = std::move(batches);
  }
  return logs;
}

}  // namespace

Status make_log_damage_plain(const fs::path& directory) {
  for (const auto& [path, fault] : read_logs(directory)) {
    if (fault.shape != Shape::kDamaged) continue;
    std::fstream file(path, std::ios::binary | std::ios::in | std::ios::out);
    file.seekp(static_cast<std::streamoff>(fault.offset)) << kPlainlyDamagedHeader << std::flush;
    if (!file) {
      return unavailable(cat("log ", path.string(), " is damaged at byte ", fault.offset,
                             ", and that can't be marked in it: ", std::strerror(errno)));
    }
  }
  return {};
}

Status check_manifest(const fs::path& directory) {
  std::string name;
  if (!std::getline(std::ifstream(directory / "CURRENT"), name)) return {};
  Batches of_no_use;
  const Fault fault = first_fault(directory / name, of_no_use);
  if (fault.shape != Shape::kDamaged) return {};
  return corruption(cat((directory / name).string(), ", the list of table files, is damaged at byte ",
                        fault.offset, ": restore ", directory.parent_path().string(),
                        " from a copy, or move it away and let the node join again empty"));
}

JudgedLogs judge_logs(const fs::path& directory) {
  const std::vector<Log> logs = read_logs(directory);
  for (const auto& [path, fault] : logs) {
    if (fault.shape == Shape::kIntact) continue;
    const bool newest = path == logs.back().path;
    if (fault.shape == Shape::kTruncated && newest) return {LogVerdict::kTorn, ""};
    std::error_code error;
    return {LogVerdict::kDamaged,
            cat("log ", path.string(), " is ",
                fault.shape == Shape::kTruncated ? "cut off, though a later log exists, at" : "damaged at",
                " byte ", fault.offset, " of ", fs::file_size(path, error),
                "; what was written after it was dropped")};
  }
  return {};
}

}  // namespace ringkv
