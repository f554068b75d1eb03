//   key    "retired/" | the batch's place in the order of arrival at this node, as 16 hexadecimal digits
//   value  u8 version (1) | the batch (record/retired_boots.cc)
#include "storage/retired_records.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr std::string_view kRetiredPrefix = "retired/";
constexpr std::string_view kRetiredEnd = "retired0";
constexpr uint8_t kRetiredVersion = 1;

}  // namespace

MetaRecord retired_record(const RetiredBoots& retired, size_t index) {
  MetaRecord record{.key = cat(kRetiredPrefix, hex(index)), .value = {}};
  ByteWriter writer(record.value);
  writer.u8(kRetiredVersion);
  write_batch(retired.batch(index), writer);
  return record;
}

Result<RetiredBoots> recover_retired_boots(Engine& engine) {
  RetiredBoots retired;
  const std::unique_ptr<Cursor> cursor = engine.seek(Family::kMeta, kRetiredPrefix, kRetiredEnd);
  for (; cursor->valid(); cursor->next()) {
    ByteReader reader(cursor->value());
    const bool is_next = cursor->key() == cat(kRetiredPrefix, hex(retired.size()));
    const bool is_readable = reader.u8() == kRetiredVersion;
    RetiredBatch batch = read_batch(reader);
    if (!is_next || !is_readable || !reader.finished() || !retired.add(std::move(batch)))
      return corruption(cat("the stored list of retired boots is damaged at ", display_key(cursor->key())));
  }
  if (!cursor->status().ok()) return cursor->status();
  return retired;
}

}  // namespace ringkv
