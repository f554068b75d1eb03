// Writes keys in one of the file formats.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/whole_key_types.h"
#include "tools/formats/options.h"
#include "tools/formats/sink.h"

namespace ringkv::tools {

class KeyWriter {
 public:
  KeyWriter(Sink& out, const WriteOptions& options) : out_(out), options_(options) {}

  // From now on, JSON gives a key without an expiry the time 0, so that a load gives it no bucket's ttl.
  void mark_permanent_keys() { marks_permanent_keys_ = true; }

  // INVALID_ARGUMENT if the format can't hold the key. Only JSON lines and JSON arrays hold every key.
  Status add(const WholeKey& whole);

  // Finishes the sink too.
  Status finish();

  uint64_t keys() const { return keys_; }
  uint64_t bytes() const { return bytes_; }

  // What the file has changed or left out.
  std::vector<std::string> warnings() const;

 private:
  Status check_fits(const WholeKey& whole) const;
  std::string opening() const;
  std::string closing() const;
  std::string text_of(const WholeKey& whole);
  std::string guarded(const std::string& text, std::string_view next_cell);
  Status write(std::string_view text);

  Sink& out_;
  const WriteOptions options_;
  bool marks_permanent_keys_ = false;
  uint64_t keys_ = 0;
  uint64_t bytes_ = 0;
  uint64_t guarded_cells_ = 0;
  uint64_t expiries_left_out_ = 0;
};

}  // namespace ringkv::tools
