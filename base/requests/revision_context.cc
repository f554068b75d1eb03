#include "base/requests/revision_context.h"

#include "base/bytes.h"
#include "base/crc32c.h"

// A client's context, format 2. Format 1 is drawn in storage/record/client_context.cc.
//
//   u8   format (2)
//   u64  tag of the key (base/ring/token.h)
//   u64  revision
//   u32  CRC-32C of all before it

namespace ringkv {
namespace {

constexpr uint8_t kRevisionContextFormat = 2;
constexpr size_t kRevisionContextSummedBytes = 17;

struct RevisionContext {
  KeyTag key{};
  uint64_t revision = 0;
};

std::optional<RevisionContext> read_revision_context(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != kRevisionContextFormat) return std::nullopt;
  const RevisionContext context{static_cast<KeyTag>(reader.u64()), reader.u64()};
  const uint32_t checksum = reader.u32();
  if (!reader.finished() || checksum != crc32c(bytes.substr(0, kRevisionContextSummedBytes)))
    return std::nullopt;
  return context;
}

}  // namespace

std::string encode_revision_context(uint64_t revision, KeyTag key) {
  std::string out;
  ByteWriter writer(out);
  writer.u8(kRevisionContextFormat);
  writer.u64(static_cast<uint64_t>(key));
  writer.u64(revision);
  writer.u32(crc32c(out));
  return out;
}

Result<uint64_t> decode_revision_context(std::string_view bytes, KeyTag key) {
  if (bytes.empty()) return uint64_t{0};
  const std::optional<RevisionContext> context = read_revision_context(bytes);
  if (!context) {
    return invalid_argument(
        "the context is damaged, or does not come from this consistent bucket: pass the context of a get "
        "unchanged, or none");
  }
  if (context->key != key) return invalid_argument("the context was made for another key");
  return context->revision;
}

std::optional<uint64_t> revision_in(std::string_view bytes) {
  const std::optional<RevisionContext> context = read_revision_context(bytes);
  return context ? std::optional(context->revision) : std::nullopt;
}

}  // namespace ringkv
