// libFuzzer: the input is read as a backup's manifest and as its lines. Whatever a reader accepts comes back
// the same when it is written and read again.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "backup/format/backup_id.h"
#include "backup/format/lines.h"
#include "backup/format/manifest.h"
#include "base/check.h"

namespace ringkv::backup {
namespace {

void read_as_manifest(std::string_view text) {
  const Result<Manifest> manifest = decode_manifest(text);
  if (!manifest.ok()) return;
  CHECK((manifest->id + manifest->parent).find_first_of("/.") == std::string::npos);
  CHECK(manifest->parent.empty() || is_earlier_id(manifest->parent, manifest->id));
  (void)to_json(std::vector{info_of(*manifest)});
  const std::string written = encode_manifest(*manifest);
  const Result<Manifest> again = decode_manifest(written);
  CHECK(again.ok() && encode_manifest(*again) == written);
}

LineReader reader_of(std::string_view text, size_t piece) {
  return LineReader([text, piece](char* buffer, size_t bytes_max) mutable {
    const size_t bytes = text.copy(buffer, std::min(piece, bytes_max));
    text.remove_prefix(bytes);
    return Result(bytes);
  });
}

void check_comes_back(const LineHead& head, const WholeKey& whole) {
  std::string text;
  LineWriter writer([&text](std::string_view piece) {
    text += piece;
    return Status();
  });
  CHECK(writer.write(head, whole).ok() && writer.flush().ok());
  LineReader reader = reader_of(text, text.size());
  const std::optional<LineHead> again = *reader.next();
  CHECK(again && again->position == head.position && again->hash == head.hash);
  CHECK(*reader.read_value(whole.key) == whole);
}

void read_as_lines(std::string_view text) {
  LineReader reader = reader_of(text, 1 + text.size() % 50);
  while (true) {
    const Result<std::optional<LineHead>> next = reader.next();
    const std::optional<LineHead> head = next.ok() ? *next : std::nullopt;
    if (!head) return;
    if (head->is_gone() || reader.lines() % 4 == 0) continue;
    const Result<WholeKey> whole = reader.read_value(head->position.key);
    if (whole.ok()) check_comes_back(*head, *whole);
  }
}

}  // namespace
}  // namespace ringkv::backup

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  ringkv::backup::read_as_manifest(text);
  ringkv::backup::read_as_lines(text);
  return 0;
}
