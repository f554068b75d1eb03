#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/json.h"
#include "tools/formats/encoding.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

Result<std::vector<AtomicEntry>> read_atomic_entries(std::unique_ptr<Source> file) {
  const Result<DecodedText> decoded =
      decode_text(std::make_unique<ByteStream>(std::move(file)), std::nullopt);
  if (!decoded.ok()) return decoded.status();
  std::string text;
  while (text.size() <= kAtomicJsonBytesMax) {
    const size_t before = text.size();
    if (Status status = decoded->stream->read(text); !status.ok()) return status;
    if (text.size() == before) break;
  }
  return atomic_entries_from_json(text);
}

}  // namespace

int run(Session& session, const AtomicVerb& verb) {
  Result<std::unique_ptr<FileSource>> file = FileSource::open(verb.file);
  if (!file.ok()) return fail(file.status());
  const Result<std::vector<AtomicEntry>> entries = read_atomic_entries(*std::move(file));
  if (!entries.ok()) {
    const std::string name = verb.file == "-" ? "standard input" : verb.file;
    return fail(entries.status().with_message(name + ": " + entries.status().message()));
  }
  const Target& target = session.target();
  const Result<AtomicResult> result = session.store().atomic(
      *entries, {.bucket = target.bucket, .operation_id = verb.operation_id, .timeout = target.timeout});
  if (result.status().code() == StatusCode::kConditionFailed) line_out(error_json(result.status()));
  if (!result.ok()) return fail(result.status());
  line_out(to_json(*entries, *result));
  return kDone;
}

}  // namespace ringkv::tools
