// Cuts a stream of JSON into the texts of its objects. They may stand one a line, be spread over lines, be
// the elements of an array, or be the list `kvs` of an etcd export.
//
// It follows only strings and brackets, and leaves the rest of the syntax to JsonObject. A broken object ends
// where a line begins the next one, so it doesn't take good rows with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tools/formats/byte_stream.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

// The line of the largest key that can be dumped fits.
inline constexpr size_t kJsonRowBytesMax = size_t{100} << 20;

// The length of `{"header":{…},"kvs":[` at the start of the text, or 0. The header may come later.
size_t etcd_opening_length(std::string_view text);

class JsonSplitter {
 public:
  JsonSplitter(ByteStream& in, bool is_etcd) : in_(in), is_etcd_(is_etcd) {}

  // Returns rows without entries, and nothing at the end. A line with no object on it is a row with no text.
  std::optional<FileRow> next();

  bool has_seen_array() const { return array_line_ != 0; }

 private:
  enum class Place : uint8_t { kOutside, kArray, kEtcdList };

  bool skip_opening(int byte);
  std::optional<FileRow> close_array();
  FileRow cut_off();
  FileRow take_row();
  void take_value(FileRow& row);
  void take_rest_of_line(FileRow& row);

  ByteStream& in_;
  const bool is_etcd_;
  Place place_ = Place::kOutside;
  uint64_t array_line_ = 0;  // where the latest array began
  uint64_t last_line_ = 0;   // of the latest row
};

}  // namespace ringkv::tools
