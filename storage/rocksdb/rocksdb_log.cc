// RocksDB's log ("Write Ahead Log File Format" in its wiki) is blocks of 32 KiB. No record crosses a block:
// larger ones are cut into fragments, and up to 6 bytes at the end of a block stay unused.
//
//   u32 masked CRC-32C of type and payload | u16 length | u8 type (full, first, middle, last) | payload
//
// The payloads of a record's fragments are a batch: u64 sequence number of its first change | u32 changes | …
//
// We turn two variants off, but a tool that has opened the database may have used them. In a recycled file,
// the types are 5 to 8 and are followed by the u32 number of the log, which the checksum covers too. After a
// record of type 9, the payloads are compressed.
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
#include "storage/rocksdb/rocksdb_bad_sector.h"
#include "storage/rocksdb/rocksdb_durable_files.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr size_t kBlockBytes = 32768;
constexpr size_t kHeaderBytes = 7;
constexpr size_t kRecycledHeaderBytes = 11;
enum RecordType : uint8_t {
  kFull = 1,
  kFirst = 2,
  kMiddle = 3,
  kLast = 4,
  kRecycledFull = 5,
  kRecycledLast = 8,
  kSetCompression = 9,
};

constexpr size_t kBatchHeaderBytes = 12;
// Of no type that RocksDB knows, and with a wrong checksum.
constexpr std::string_view kPlainlyDamagedHeader("\0\0\0\0\0\0\x7F", kHeaderBytes);

uint32_t masked_crc32c(std::string_view bytes) {
  const uint32_t crc = crc32c(bytes);
  return ((crc >> 15) | (crc << 17)) + 0xA282EAD8U;
}

enum class Shape { kIntact, kUnusedEnd, kZeros, kTruncated, kDamaged, kUnknownType };

struct PhysicalRecord {
  Shape shape;
  uint8_t type = 0;  // for a recycled record, the corresponding plain type
  size_t bytes = 0;
  std::string_view payload = {};
  std::optional<uint32_t> log_number = {};  // of a recycled record
};

bool is_known_type(uint8_t type) { return type >= kFull && type <= kSetCompression; }

bool all_zero(std::string_view bytes) { return bytes.find_first_not_of('\0') == std::string_view::npos; }

// What stands at `at` in a block; only the last block of a file may be short.
PhysicalRecord record_at(std::string_view block, size_t at, bool in_recycled_log) {
  const bool last_block = block.size() < kBlockBytes;
  const std::string_view rest = block.substr(at);
  if (kBlockBytes - at < (in_recycled_log ? kRecycledHeaderBytes : kHeaderBytes)) return {Shape::kUnusedEnd};
  if (rest.size() < kHeaderBytes) return {Shape::kTruncated};
  if (all_zero(rest)) return {Shape::kZeros};  // room that was allocated and never written

  uint32_t crc;
  uint16_t length;
  std::memcpy(&crc, rest.data(), sizeof crc);
  std::memcpy(&length, rest.data() + 4, sizeof length);
  const auto type = static_cast<uint8_t>(rest[6]);
  const auto is_intact = [&](size_t header_bytes) {
    const size_t bytes = header_bytes + length;
    return bytes <= rest.size() && masked_crc32c(rest.substr(6, bytes - 6)) == crc;
  };
  if (!is_known_type(type))
    return {is_intact(kHeaderBytes) || is_intact(kRecycledHeaderBytes) ? Shape::kUnknownType
                                                                       : Shape::kDamaged};
  const bool recycled = type >= kRecycledFull && type <= kRecycledLast;
  const size_t header_bytes = recycled ? kRecycledHeaderBytes : kHeaderBytes;
  const size_t bytes = header_bytes + length;
  if (at + bytes > kBlockBytes) return {Shape::kDamaged};
  if (bytes > rest.size()) {
    // A record that is all there, but for its length, wasn't torn.
    const bool complete = masked_crc32c(rest.substr(6)) == crc;
    const bool plausible = type != kSetCompression && recycled == in_recycled_log;
    return {last_block && plausible && !complete ? Shape::kTruncated : Shape::kDamaged};
  }
  if (!is_intact(header_bytes)) return {Shape::kDamaged};
  const std::string_view payload = rest.substr(header_bytes, length);
  if (!recycled) return {Shape::kIntact, type, bytes, payload};
  const auto plain_type = static_cast<uint8_t>(type - kRecycledFull + kFull);
  return {Shape::kIntact, plain_type, bytes, payload, ByteReader(rest.substr(kHeaderBytes)).u32()};
}

bool holds_intact_record(std::string_view block, size_t from) {
  for (size_t at = from; at + kHeaderBytes <= block.size(); ++at) {
    if (!is_known_type(static_cast<uint8_t>(block[at + 6]))) continue;
    if (record_at(block, at, /*in_recycled_log=*/false).shape == Shape::kIntact) return true;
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
    if (!first_ && !compressed_) first_ = sequence;
    next_ = sequence + reader.u32();
    end_offset_ = end_offset;
    header_.clear();
  }

  // The sequence numbers can't be read from here on.
  void on_compression() { compressed_ = true; }
  bool are_compressed() const { return compressed_; }

  bool begin_after(uint64_t sequence) const { return first_ && *first_ > sequence; }
  // Also where there is none: the log had bytes.
  bool stop_short_of(const Batches& later) const { return !compressed_ && later.begin_after(next_); }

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
  bool compressed_ = false;
};

// Finds the first fault of one log file, and the batches before it.
class LogScan {
 public:
  explicit LogScan(uint64_t file_number) : file_number_(static_cast<uint32_t>(file_number)) {}

  // Takes the blocks in order. The last one is short, and may be empty.
  void take(std::string_view block) {
    if (zeros_from_ && !fault_ && !all_zero(block)) fault_ = {Shape::kDamaged, *zeros_from_};
    for (size_t at = 0; at < block.size() && !zeros_from_ && !fault_;) at = take_record(block, at);
    offset_ += block.size();
  }

  Fault fault() const {
    if (fault_ && fault_->shape != Shape::kIntact) return *fault_;
    return in_fragments_ ? Fault{Shape::kTruncated, offset_} : Fault();
  }
  const Batches& batches() const { return batches_; }

 private:
  // Returns where the next record begins.
  size_t take_record(std::string_view block, size_t at) {
    const PhysicalRecord record = record_at(block, at, recycled_);
    const bool continues = record.type == kMiddle || record.type == kLast;
    if (record.shape == Shape::kUnusedEnd) return block.size();
    if (record.shape == Shape::kZeros) {
      zeros_from_ = offset_ + at;
    } else if (record.shape != Shape::kIntact) {
      const bool hides_records = record.shape == Shape::kTruncated && holds_intact_record(block, at + 1);
      fault_ = {hides_records ? Shape::kDamaged : record.shape, offset_ + at};
    } else if (record.log_number.value_or(file_number_) != file_number_) {
      fault_ = Fault();  // The log ends here. The rest is from the file's earlier use.
    } else if (continues != in_fragments_) {
      fault_ = {Shape::kDamaged, offset_ + at};
    } else if (record.type == kSetCompression) {
      batches_.on_compression();
    } else {
      recycled_ = record.log_number.has_value();
      in_fragments_ = record.type == kFirst || record.type == kMiddle;
      batches_.take(record.payload, !in_fragments_, offset_ + at + record.bytes);
    }
    return at + record.bytes;
  }

  const uint32_t file_number_;
  uint64_t offset_ = 0;  // of the block
  bool recycled_ = false;
  bool in_fragments_ = false;
  std::optional<uint64_t> zeros_from_;
  std::optional<Fault> fault_;
  Batches batches_;
};

struct ScannedLog {
  fs::path path;
  Fault fault;
  Batches batches;
  std::optional<uint64_t> bad_sector;
};

uint64_t file_number_of(const fs::path& log) { return std::strtoull(log.stem().c_str(), nullptr, 10); }

Result<ScannedLog> scan_log(rocksdb::Env& env, const fs::path& path) {
  SalvagingReader reader(env, path);
  LogScan scan(file_number_of(path));
  for (size_t read = kBlockBytes; read == kBlockBytes;) {
    const Result<std::string> block = reader.next(kBlockBytes);
    if (!block.ok()) return block.status();
    scan.take(*block);
    read = block->size();
  }
  ScannedLog log{path, scan.fault(), scan.batches(), reader.first_bad_sector()};
  if (log.fault.shape == Shape::kUnknownType) {
    return forbidden(
        cat(path.string(), " has an intact record of an unknown type at byte ", log.fault.offset,
            ": a later RocksDB has written it; open the directory with the program that wrote it"));
  }
  if (log.bad_sector) log.fault = {Shape::kDamaged, *log.bad_sector};
  return log;
}

// One that ends between two records is damaged there if the next doesn't go on where it has stopped.
Result<std::vector<ScannedLog>> scan_logs(rocksdb::Env& env, const fs::path& directory,
                                          uint64_t from_number) {
  const Result<std::vector<fs::path>> paths = list_logs(directory);
  if (!paths.ok()) return paths.status();
  std::vector<ScannedLog> logs;
  for (const fs::path& path : *paths) {
    std::error_code error;
    if (file_number_of(path) < from_number || fs::file_size(path, error) == 0) continue;
    Result<ScannedLog> log = scan_log(env, path);
    if (!log.ok()) return log.status();
    if (!logs.empty() && logs.back().fault.shape == Shape::kIntact &&
        logs.back().batches.stop_short_of(log->batches))
      logs.back().fault = {Shape::kDamaged, logs.back().batches.end_offset()};
    logs.push_back(*std::move(log));
  }
  return logs;
}

std::string describe_damage(const ScannedLog& log) {
  const char* fault = log.bad_sector                         ? "has a bad sector at"
                      : log.fault.shape == Shape::kTruncated ? "is cut off, though a later log exists, at"
                                                             : "is damaged at";
  std::error_code error;
  return cat("log ", log.path.string(), " ", fault, " byte ", log.fault.offset, " of ",
             fs::file_size(log.path, error), "; what was written after it was dropped");
}

}  // namespace

Result<std::vector<fs::path>> list_logs(const fs::path& directory) {
  std::vector<fs::path> logs;
  std::error_code error;
  for (fs::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error)) {
    const fs::path& path = entry->path();
    const bool numbered = path.stem().string().find_first_not_of("0123456789") == std::string::npos;
    if (path.extension() == ".log" && numbered) logs.push_back(path);
  }
  if (error) return unavailable(cat("listing ", directory.string(), ": ", error.message()));
  std::sort(logs.begin(), logs.end(),
            [](const fs::path& a, const fs::path& b) { return file_number_of(a) < file_number_of(b); });
  return logs;
}

Result<JudgedLogs> judge_logs(rocksdb::Env& env, const fs::path& directory, const LogStart& start) {
  const Result<std::vector<ScannedLog>> logs = scan_logs(env, directory, start.file_number);
  if (!logs.ok()) return logs.status();
  JudgedLogs judged;
  for (const ScannedLog& log : *logs) {
    const bool follows_gap = &log == &logs->front() && file_number_of(log.path) > start.file_number &&
                             log.batches.begin_after(start.sequence_max);
    const bool torn = &log == &logs->back() && log.fault.shape == Shape::kTruncated;
    const bool damaged = follows_gap || (log.fault.shape != Shape::kIntact && !torn);
    if (damaged && judged.verdict != LogVerdict::kDamaged) {
      judged = {.verdict = LogVerdict::kDamaged,
                .damage = follows_gap ? cat("the log before ", log.path.string(),
                                            " is gone or empty; what was written after it was dropped")
                                      : describe_damage(log)};
    }
    if (torn && judged.verdict == LogVerdict::kWhole) judged.verdict = LogVerdict::kTorn;
    if (log.bad_sector || log.batches.are_compressed()) judged.hides_sync_marks = true;
    judged.logs.push_back({log.path, std::nullopt});
    if (damaged) judged.logs.back().usable_bytes = follows_gap ? 0 : log.batches.end_offset();
  }
  return judged;
}

Status cut_damaged_log(rocksdb::Env& env, const JudgedLogs::Log& log) {
  if (!log.usable_bytes) return {};
  Result<std::string> usable = SalvagingReader(env, log.path).next(*log.usable_bytes);
  if (!usable.ok()) return usable.status();
  usable->resize(*log.usable_bytes);  // The unused end of the last block may not have been written.
  return replace_file(env, log.path, usable->append(kPlainlyDamagedHeader));
}

bool is_cut_log(rocksdb::Env& env, const JudgedLogs::Log& log) {
  std::error_code error;
  if (!log.usable_bytes || fs::file_size(log.path, error) != *log.usable_bytes + kHeaderBytes) return false;
  const Result<std::string> contents = salvage_file(env, log.path);
  return contents.ok() && contents->ends_with(kPlainlyDamagedHeader);
}

Status check_manifest(rocksdb::Env& env, const fs::path& directory) {
  std::string name;
  std::ifstream current(directory / "CURRENT");
  if (!current && (errno == EMFILE || errno == ENFILE))
    return unavailable(cat("opening ", (directory / "CURRENT").string(), ": too many open files"));
  if (!std::getline(current, name)) return {};
  std::error_code error;
  if (!fs::is_regular_file(directory / name, error)) return {};
  const Result<ScannedLog> manifest = scan_log(env, directory / name);
  if (!manifest.ok() || manifest->fault.shape != Shape::kDamaged) return manifest.status();
  return corruption(cat((directory / name).string(), ", the list of table files, ",
                        manifest->bad_sector ? "has a bad sector" : "is damaged", " at byte ",
                        manifest->fault.offset, ": restore ", directory.parent_path().string(),
                        " from a copy, or move it away and let the node join again empty"));
}

}  // namespace ringkv
