// The records of a stamped run, as they travel to the other owners:
//
//   {key, encoded record} up to the end
//
// Each string has its length in front, as a varint.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/requests/run_limits.h"
#include "ringkv/store.h"

namespace ringkv {

struct RunRecord {
  std::string_view key;
  std::string_view record;
};

inline void append_run_record(const RunRecord& one, std::string& records) {
  ByteWriter out(records);
  out.string(one.key);
  out.string(one.record);
}

// The result points into `records`. It is empty unless they are between one and kRunKeysMax whole records.
inline std::vector<RunRecord> read_run_records(std::string_view records) {
  std::vector<RunRecord> all;
  ByteReader in(records);
  while (in.ok() && !in.at_end() && all.size() < kRunKeysMax) {
    const std::string_view key = in.string(kKeyBytesMax);
    all.push_back({key, in.string(records.size())});
  }
  if (!in.finished()) all.clear();
  return all;
}

}  // namespace ringkv
