// Writes one file of a backup, and adds up what the chain then holds in that slice.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "backup/format/compressed_file.h"
#include "backup/format/lines.h"
#include "backup/format/slice_digest.h"

namespace ringkv::backup {

// Keys must come in the order of the files. The file is only made if it has a line.
class SliceWriter {
 public:
  SliceWriter(const std::string& folder, uint32_t slice, uint32_t format);
  SliceWriter(const SliceWriter&) = delete;
  SliceWriter& operator=(const SliceWriter&) = delete;

  Status write(const LineHead& head, const WholeKey& whole);
  Status write_gone(const SortKey& position);
  // For a key that the chain has already.
  Status keep(const SortKey& position, const WholeKey& whole);

  // Syncs the file.
  Result<Slice> finish();

 private:
  Status check_order(const SortKey& position);
  Status compress(std::string_view bytes);

  const std::string path_;
  const uint32_t slice_;
  const uint32_t format_;
  std::optional<CompressedWriter> compressed_;
  LineWriter lines_;
  SliceFile file_;
  SliceDigest digest_;
  SortKey previous_;
};

}  // namespace ringkv::backup
