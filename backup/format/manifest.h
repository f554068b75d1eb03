// The manifest describes one backup (docs/internals/backup.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/backup.h"

namespace ringkv::backup {

inline bool is_consistent(const BucketInfo& bucket) { return bucket.conflict == "consistent"; }

inline constexpr uint32_t kFirstFormat = 1;
inline constexpr uint32_t kSecondFormat = 2;  // It adds ordered, consistent and local buckets.
inline constexpr uint32_t kThirdFormat = 3;   // It has fingerprints, and is compressed with zstd.
inline constexpr uint32_t kNewestFormat = kThirdFormat;

inline constexpr size_t kManifestBytesMax = size_t{8} << 20;

// A slice is one of the 64 equal ranges of tokens. A backup has at most one file for each.
inline constexpr uint32_t kSlices = 64;
inline constexpr uint32_t slice_of(uint64_t token) { return static_cast<uint32_t>(token >> 58); }
inline constexpr uint64_t first_token_of_slice(uint32_t slice) { return uint64_t{slice} << 58; }
inline constexpr uint64_t last_token_of_slice(uint32_t slice) {
  return first_token_of_slice(slice) + ((uint64_t{1} << 58) - 1);
}
// "00.jsonl.zst" to "3f.jsonl.zst". Before format 3, the names end in ".gz".
std::string file_name_of(uint32_t slice, uint32_t format);

struct SliceFile {
  uint64_t bytes = 0;
  uint64_t lines = 0;
  uint64_t gone = 0;  // how many of the lines say that a key is gone
  std::string sha256 = {};
};

// The state that the whole chain adds up to in one slice.
struct SliceState {
  uint64_t keys = 0;
  std::string digest = {};
  uint64_t first_expiry_ms = 0;  // 0: nothing expires
};

struct Slice {
  SliceState state;
  std::optional<SliceFile> file = {};  // nothing: this backup changes nothing in the slice
};

struct Manifest {
  std::string id;
  std::string parent = {};
  std::string parent_sha256 = {};  // of the parent's manifest
  uint64_t cluster_id = 0;
  std::string version = {};                // of the ringkv that wrote it
  std::optional<std::string> bucket = {};  // nothing: all buckets
  uint64_t started_at_ms = 0;
  uint64_t ended_at_ms = 0;
  bool degraded = false;
  std::vector<std::string> warnings = {};
  std::vector<SurveyedBucket> buckets = {};
  std::map<uint32_t, Slice> slices = {};  // A finished backup has all 64.
  bool one_moment = false;                // never in a checkpoint
  std::string completes = {};
  bool has_fingerprints = false;
  bool moment_is_off = false;                      // The user has asked for no moment.
  std::vector<std::string> excluded_buckets = {};  // in order of name

  // These describe the manifest's own file, and aren't stored in it.
  std::string sha256 = {};
  uint64_t bytes = 0;

  // Without fingerprints, it is the lowest that can describe the buckets.
  uint32_t format() const;
};

std::string encode_manifest(const Manifest& manifest);
// CORRUPTION if the text isn't a manifest. It accepts one that lacks slices.
Result<Manifest> decode_manifest(std::string_view text);

BackupInfo info_of(const Manifest& manifest);

// Whether both are of the same cluster and the same choice of buckets.
bool is_same_series(const Manifest& a, const Manifest& b);
// Whether both have the same buckets with the same generations and separators. Other settings may differ.
bool has_same_buckets(const std::vector<SurveyedBucket>& a, const std::vector<SurveyedBucket>& b);

}  // namespace ringkv::backup
